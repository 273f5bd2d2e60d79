package org.quorate.api.forward;

import java.net.http.HttpClient;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.quorate.model.NodeName;

/** The HTTP clients for the other nodes, each with its pool of idle connections. */
final class NodeConnections {
  private final Function<NodeName, HttpClient> factory;

  /** The clients for new requests. All maps are guarded by {@code this}. */
  private final Map<NodeName, HttpClient> requests = new HashMap<>();

  /** A WebSocket never uses an idle connection, and does not keep its client reachable. */
  private final Map<NodeName, HttpClient> consoles = new HashMap<>();

  /** Also has replaced clients while requests use them; the JDK closes unreachable ones. */
  private final Map<HttpClient, NodeName> all = new WeakHashMap<>();

  NodeConnections(Function<NodeName, HttpClient> factory) {
    this.factory = factory;
  }

  synchronized HttpClient forRequest(NodeName node) {
    return requests.computeIfAbsent(node, this::create);
  }

  synchronized HttpClient forConsole(NodeName node) {
    return consoles.computeIfAbsent(node, this::create);
  }

  /** Uses new clients from now on. Pending requests and open consoles continue. */
  synchronized void renew() {
    requests.clear();
    consoles.clear();
  }

  /** See {@link HttpsNodes#membershipChanged}. */
  synchronized void membershipChanged(Collection<NodeName> absent) {
    requests.clear();
    consoles.keySet().removeAll(absent);
    all.forEach((client, node) -> {
      if (absent.contains(node)) {
        client.shutdownNow();
      }
    });
    all.values().removeAll(absent);
  }

  private HttpClient create(NodeName node) {
    HttpClient client = factory.apply(node);
    all.put(client, node);
    return client;
  }
}
