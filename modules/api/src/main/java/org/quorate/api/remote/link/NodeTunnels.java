package org.quorate.api.remote.link;

import java.io.IOException;
import org.quorate.api.Request;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;

/** Serves a tunnel on this node, or relays it to the node that has offered it. */
public record NodeTunnels(NodeName here, TunnelOffers offers, Relay others)
    implements TunnelOpener {
  /** Connects to another node of this cluster, as the request's user. */
  @FunctionalInterface
  public interface Relay {
    FramedTunnel open(NodeName node, Request request, Secret ticket) throws IOException;
  }

  @Override
  public Backend open(NodeName node, Request request) throws IOException {
    String account = String.valueOf(request.caller().user());
    Secret ticket = Secret.of(request.parameters().getOrDefault("ticket", ""));
    if (node.equals(here)) {
      return offers.backend(account, ticket);
    }
    offers.reserve(account);
    try {
      return new Relayed(others.open(node, request, ticket), () -> offers.release(account));
    } catch (IOException | RuntimeException failed) {
      offers.release(account);
      throw failed;
    }
  }

  private record Relayed(FramedTunnel inner, Runnable release) implements Backend {
    @Override
    public void serve(FramedTunnel outer) throws InterruptedException {
      Thread back =
          Thread.ofPlatform().daemon().name("tunnel-relay").start(() -> inner.relayTo(outer));
      outer.relayTo(inner);
      back.join();
    }

    @Override
    public void close() {
      inner.close();
      release.run();
    }
  }
}
