package org.quorate.ha.crm;

import java.util.List;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * States of the nodes. A node without an entry counts as unknown, and one whose LRM is unresponsive
 * is not up. {@link Fencing} moves it to fence and back to unknown. {@code TransitionsTest} reads
 * this table:
 *
 * <pre>
 * | from        | to          | trigger                                                   |
 * | online      | maintenance | up, its LRM is in maintenance; or back with a request     |
 * | unknown     | online      | up                                                        |
 * | gone        | online      | up                                                        |
 * | maintenance | online      | up, its LRM is not in maintenance, and none is requested  |
 * | online      | unknown     | not up                                                    |
 * | maintenance | unknown     | not up, its LRM is not in maintenance                     |
 * | unknown     | gone        | not in the cluster any more                               |
 * | gone        | (removed)   | an hour later                                             |
 * | unknown     | fence       | a service of it waits for it to be fenced                 |
 * | maintenance | fence       | a service of it waits for it to be fenced                 |
 * | gone        | fence       | a service of it waits for it to be fenced                 |
 * | fence       | unknown     | its agent lock was taken                                  |
 * </pre>
 */
final class NodeTable {
  /** How long a node may be offline before its services count as lost. */
  static final long FENCE_DELAY_MS = 60_000;

  static final long GONE_DELAY_MS = 3_600_000;

  private final ManagerRound round;

  NodeTable(ManagerRound round) {
    this.round = round;
  }

  void update() {
    round.listUnresponsive();
    round.reading.attendance().absentSinceMs().forEach(round.lastSeenMs::putIfAbsent);
    for (NodeReading node : round.reading.nodes()) {
      if (isUp(node)) {
        round.lastSeenMs.put(node.name(), round.reading.nowMs());
        present(node.name());
      }
    }
    for (NodeName node : List.copyOf(round.nodes.keySet())) {
      NodeReading seen = round.seen(node);
      if (seen == null || !isUp(seen)) {
        absent(node, seen == null);
      }
    }
  }

  private boolean isUp(NodeReading node) {
    return node.up() && !round.isUnresponsive(node.name());
  }

  private void present(NodeName node) {
    boolean maintenance = round.lrmMode(node) == LrmMode.MAINTENANCE;
    // The request outlasts a restart of the LRM or the node, which must not bring guests back.
    // In scenarios the master follows only the LRM's mode, as Proxmox VE's does.
    boolean requested =
        round.maintenanceRequests.contains(node) && round.isByQuorate(round.reading.self());
    switch (round.node(node)) {
      case ONLINE -> {
        if (maintenance) {
          round.setNode(node, NodeState.MAINTENANCE);
        }
      }
      case UNKNOWN, GONE -> {
        round.setNode(node, NodeState.ONLINE);
        if (requested) {
          round.setNode(node, NodeState.MAINTENANCE);
        }
      }
      case MAINTENANCE -> {
        if (!maintenance && !requested) {
          round.setNode(node, NodeState.ONLINE);
        }
      }
      case FENCE -> {}
    }
  }

  private void absent(NodeName node, boolean removed) {
    switch (round.node(node)) {
      case ONLINE -> {
        round.setNode(node, NodeState.UNKNOWN);
        if (isUnguarded(node)) {
          round.report(HaEvent.problem("unguarded_node_away", "subject", node));
        }
      }
      case MAINTENANCE -> {
        if (round.lrmMode(node) != LrmMode.MAINTENANCE) {
          round.setNode(node, NodeState.UNKNOWN);
        }
      }
      case UNKNOWN -> {
        if (removed) {
          round.setNode(node, NodeState.GONE);
        }
      }
      case GONE -> {
        if (awayFor(node, GONE_DELAY_MS)) {
          round.nodes.remove(node);
          round.report(HaEvent.of("node_deleted", "subject", node));
        }
      }
      case FENCE -> {}
    }
  }

  /**
   * Whether the service counts as lost with its node. That is the case if the ledger's proof covers
   * it; or if the node's lease does, and the node is unresponsive, was powered off cleanly, or has
   * been offline for {@link #fenceDelayMs} as observed by this node.
   */
  boolean isLost(ServiceId sid) {
    ServiceRecord service = round.record(sid);
    return mayHaveLost(service.node())
        && (round.coverage.isProven(sid, service) || round.coverage.lockProves(sid, service))
        && !mayBeBack(service.node());
  }

  /**
   * The observation of an unresponsive member is up to two seconds old, and state fence cannot be
   * revoked. Only its lock shows that it has not just resumed its guests.
   */
  private boolean mayBeBack(NodeName node) {
    return round.isUnresponsive(node) && round.isMember(node) && !round.take(LockName.agent(node));
  }

  /** False if none of the node's services is {@linkplain #isLost lost}. */
  boolean mayHaveLost(NodeName node) {
    return round.isUnresponsive(node)
        || !round.isOnline(node)
            && (round.proof(node).isPresent()
                || isSwitchedOff(node)
                || awayFor(node, fenceDelayMs(node)));
  }

  /** A node that returns within its lease keeps its guests, but state fence cannot be revoked. */
  private long fenceDelayMs(NodeName node) {
    LrmStatus lrm = round.reading.lrmStatuses().get(node);
    return Math.max(FENCE_DELAY_MS, lrm == null ? 0 : lrm.promise().orElse(0));
  }

  /**
   * Whether the node reported a clean power-off. Its lock is free, and other nodes acquire it as
   * they do a lost node's.
   */
  private boolean isSwitchedOff(NodeName node) {
    LrmStatus lrm = round.reading.lrmStatuses().get(node);
    return lrm != null && lrm.switchedOff() && !round.isMember(node);
  }

  /** Whether the node's services may keep running because no watchdog resets it. */
  private boolean isUnguarded(NodeName node) {
    LrmStatus lrm = round.reading.lrmStatuses().get(node);
    return lrm != null && !lrm.stopsByItself();
  }

  private boolean awayFor(NodeName node, long delayMs) {
    if (round.isOnline(node)) {
      return false;
    }
    Long seen = round.lastSeenMs.putIfAbsent(node, round.reading.nowMs());
    return seen != null && round.reading.nowMs() - seen >= delayMs;
  }
}
