package org.quorate.ha.daemon;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.ha.fencing.query.NodeAddresses;
import org.quorate.ha.fencing.query.QuerySocket;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the socket of {@link SelfFencingRounds} usable: publishes this node's addresses, and reads
 * and tests those of the others. Only its rounds read files and wait for the cluster.
 */
final class QueryPeers implements Rounds.Round, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("fencer");
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** While a member's addresses are unknown. */
  private static final Duration SOON = Duration.ofSeconds(2);

  /** A member that answers no ping for this long is reported. */
  private static final long SILENT_MS = 120_000;

  /** A member that answers is pinged in every third round, which keeps its ARP entries. */
  private static final long ANSWER_VALID_MS = 25_000;

  /**
   * Where a node answers.
   *
   * @param local the wildcard address stands for all of this host's
   * @param key Corosync's
   * @param firstAnswerMs the time for a first answer; a dead host has been asked for longer when
   *     Corosync drops it
   */
  record Endpoint(InetSocketAddress local, Path key, long firstAnswerMs) {
    static final Endpoint DEFAULT =
        new Endpoint(
            new InetSocketAddress(QuerySocket.PORT), Path.of("/etc/corosync/authkey"), 200);
  }

  private final Node node;
  private final Runnable wakeFencer;
  private final LogOnce once = new LogOnce(LOG);

  /** As last published; kept while a node is missing. */
  private final Map<NodeName, List<InetSocketAddress>> addresses = new ConcurrentHashMap<>();

  /** Since when each member is pinged; only {@link #run} uses it. */
  private final Map<NodeName, Long> pingedSinceMs = new HashMap<>();

  /** Null in a daemon that neither asks nor answers. */
  private volatile @Nullable Endpoint endpoint;

  /** Null until this node is in a cluster. */
  private volatile @Nullable QuerySocket socket;

  QueryPeers(Node node, Runnable wakeFencer) {
    this.node = node;
    this.wakeFencer = wakeFencer;
  }

  void answerAt(Endpoint where) {
    endpoint = where;
  }

  long firstAnswerMs() {
    Endpoint where = endpoint;
    return where == null ? 0 : where.firstAnswerMs();
  }

  /** False until the socket is open, and for a node without published addresses, as in 0.3.0. */
  boolean canAsk(ClusterNode other) {
    return addresses.containsKey(other.name());
  }

  void ask(ClusterNode other) {
    Optional.ofNullable(socket)
        .ifPresent(
            open -> open.ask(other.nodeid(), addresses.getOrDefault(other.name(), List.of())));
  }

  Optional<QuerySocket.Answer> answerOf(ClusterNode other) {
    return Optional.ofNullable(socket).flatMap(open -> open.answerOf(other.nodeid()));
  }

  /** None without quorum: this node then fences nobody. */
  List<ClusterNode> others() {
    return node.cluster().info().filter(ClusterInfo::quorate).stream()
        .flatMap(info -> info.nodes().stream())
        .filter(other -> !other.name().equals(node.self()))
        .toList();
  }

  @Override
  public Duration run() {
    Endpoint where = endpoint;
    ClusterInfo info =
        node.cluster().info().filter(now -> now.clustered() && !now.foreign()).orElse(null);
    if (where == null || info == null) {
      return SOON;
    }
    try {
      QuerySocket open = open(where, info.nodeid());
      InetAddress bound = where.local().getAddress();
      String own =
          NodeAddresses.text(
              open.port(), bound.isAnyLocalAddress() ? NodeAddresses.ofThisHost() : List.of(bound));
      boolean known =
          published(node.self()).equals(Optional.of(own))
              || node.cluster().publish(NodeAddresses.KEY, own);
      List<ClusterNode> others = others();
      pingedSinceMs
          .keySet()
          .retainAll(others.stream().filter(ClusterNode::online).map(ClusterNode::name).toList());
      for (ClusterNode other : others) {
        published(other.name())
            .ifPresent(text -> addresses.put(other.name(), NodeAddresses.parse(text)));
        known &= !other.online() || ping(open, other);
      }
      once.over("socket");
      return known ? IDLE : SOON;
    } catch (IOException failed) {
      once.warn(
          "socket",
          "cannot answer on UDP port %d, so a fence device powers this node off if Corosync loses it: %s"
              .formatted(where.local().getPort(), ErrorText.describe(failed)));
      return IDLE;
    }
  }

  private QuerySocket open(Endpoint where, int nodeid) throws IOException {
    byte[] key = ReadLimit.DEFAULT.readBytes(where.key());
    if (key.length == 0) {
      throw new IOException(where.key() + " is empty");
    }
    QuerySocket open = socket;
    if (open == null) {
      open =
          new QuerySocket(where.local(), node.watchdog()::answer, node.monotonicMs(), wakeFencer);
      socket = open;
    }
    open.identify(nodeid, key);
    return open;
  }

  private Optional<String> published(NodeName by) {
    return node.cluster()
        .published(by, NodeAddresses.KEY)
        .map(value -> new String(value, StandardCharsets.UTF_8));
  }

  /** Returns false if the member has published no addresses. */
  private boolean ping(QuerySocket open, ClusterNode other) {
    List<InetSocketAddress> its = addresses.getOrDefault(other.name(), List.of());
    if (its.isEmpty()) {
      return false;
    }
    long nowMs = node.monotonicMs().getAsLong();
    long sinceMs = pingedSinceMs.computeIfAbsent(other.name(), _ -> nowMs);
    String about = "ping " + other.name();
    if (open.reached(other.nodeid(), nowMs - SILENT_MS)) {
      once.over(about);
    } else if (nowMs - sinceMs >= SILENT_MS) {
      String line =
          "quorate-ha of %s does not answer on UDP port %d, so a fence device powers that node off if Corosync loses it: check the firewall"
              .formatted(other.name(), its.getFirst().getPort());
      if (once.warn(about, line)) {
        node.cluster().log(line);
      }
    }
    if (!open.reached(other.nodeid(), Math.max(sinceMs, nowMs - ANSWER_VALID_MS))) {
      open.ping(other.nodeid(), its);
    }
    return true;
  }

  @Override
  public void close() {
    endpoint = null;
    Optional.ofNullable(socket).ifPresent(QuerySocket::close);
  }
}
