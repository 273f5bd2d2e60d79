package org.quorate.ha.daemon;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.ha.fencing.query.QuerySocket;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the nodes that may have to be fenced whether they fence themselves. That begins when their
 * links fail, before Corosync drops them, so nobody waits for the answer of a dead host.
 */
final class SelfFencingRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("fencer");

  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Until the first answer is due, so that one lost datagram powers no node off. */
  private static final Duration REPEAT = Duration.ofMillis(50);

  private final Node node;
  private final QueryPeers peers;
  private final Runnable wakeFencer;
  private final LogOnce once = new LogOnce(LOG);

  /** Since when each node is asked; removed when it is a member without doubt. */
  private final Map<NodeName, Long> askedSinceMs = new ConcurrentHashMap<>();

  /** The members whose links are down; replaced by {@link #suspect}. */
  private volatile Set<NodeName> suspected = Set.of();

  /** The nodes that were spared in the last round. */
  private Set<NodeName> spared = Set.of();

  SelfFencingRounds(Node node, QueryPeers peers, Runnable wakeFencer) {
    this.node = node;
    this.peers = peers;
    this.wakeFencer = wakeFencer;
  }

  /**
   * Returns whether that is a change. A node that rejoins is not asked for an earlier suspicion.
   */
  boolean suspect(Set<NodeName> nodes) {
    Set<NodeName> before = suspected;
    suspected =
        nodes.isEmpty()
            ? Set.of()
            : peers.others().stream()
                .filter(ClusterNode::member)
                .map(ClusterNode::name)
                .filter(nodes::contains)
                .collect(Collectors.toSet());
    return !suspected.equals(before);
  }

  /**
   * The missing nodes that have just answered. One that has had no time for an answer counts as
   * pending, as when its Corosync has left before its links failed. May be called at any time.
   */
  Map<NodeName, QuerySocket.Answer> answers() {
    Map<NodeName, QuerySocket.Answer> answers = new HashMap<>();
    var assumed = new QuerySocket.Answer(SelfFencing.PENDING, node.monotonicMs().getAsLong());
    for (ClusterNode other : peers.others()) {
      if (!other.member() && peers.canAsk(other)) {
        peers
            .answerOf(other)
            .or(() -> Optional.of(assumed).filter(_ -> isEarly(other.name())))
            .ifPresent(answer -> answers.put(other.name(), answer));
      }
    }
    return answers;
  }

  /** Whether the node has not yet had the time for a first answer. */
  private boolean isEarly(NodeName name) {

    long nowMs = node.monotonicMs().getAsLong();
    return nowMs - askedSinceMs.getOrDefault(name, nowMs) < peers.firstAnswerMs();
  }

  @Override
  public Duration run() {

    boolean any = false;
    boolean early = false;
    for (ClusterNode other : peers.others()) {
      boolean doubtful = suspected.contains(other.name());
      any |= doubtful || !other.member();
      if (!peers.canAsk(other)) {
        continue; // its time for an answer begins with the first question
      }
      if (doubtful
          || (!other.member()
              && (isEarly(other.name()) || node.fencer().needsProof(other.name())))) {
        early |= isEarly(other.name());
        ask(other);
      } else if (other.member()) {
        askedSinceMs.remove(other.name());
        once.over("alive " + other.name());
      }
    }
    Set<NodeName> before = spared;
    spared =
        answers().entrySet().stream()
            .filter(answer -> answer.getValue().spares())
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    if (!spared.containsAll(before)) {
      wakeFencer.run();
    }
    if (early) {
      return REPEAT;
    }
    return any ? Duration.ofMillis(SelfFencing.ASK_EVERY_MS) : IDLE;
  }

  private void ask(ClusterNode other) {
    NodeName name = other.name();
    askedSinceMs.putIfAbsent(name, node.monotonicMs().getAsLong());
    peers.ask(other);
    if (!other.member() && peers.answerOf(other).filter(QuerySocket.Answer::spares).isPresent()) {
      once.warn(
          "alive " + name, name + " still answers outside Corosync, so it is not powered off");
    }
  }
}
