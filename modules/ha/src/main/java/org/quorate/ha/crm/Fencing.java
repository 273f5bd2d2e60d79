package org.quorate.ha.crm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Fences a lost node by acquiring its agent lock. A healthy node refreshes the lock and cannot be
 * fenced. A lost node loses it 120 s after its last refresh, when its watchdog has fired, or
 * immediately when it is proven off. The lock holder controls the node's services.
 */
final class Fencing {
  private final ManagerRound round;

  Fencing(ManagerRound round) {
    this.round = round;
  }

  /** One attempt for each node with services to be fenced; true when a service may be recovered. */
  boolean pass() {
    Map<NodeName, Boolean> fenced = new HashMap<>();
    boolean changed = false;
    for (Map.Entry<ServiceId, ServiceRecord> entry : round.services.entrySet()) {
      ServiceRecord service = entry.getValue();
      if (service.state() == ServiceState.FENCE
          && fenced.computeIfAbsent(service.node(), this::fence)) {
        round.change(entry.getKey(), ServiceState.RECOVERY);
        round.put(entry.getKey(), round.record(entry.getKey()).marked(ServiceRecord.GUARDED));
        changed = true;
      }
    }
    for (Map.Entry<NodeName, NodeState> node : List.copyOf(round.nodes.entrySet())) {
      if (node.getValue() == NodeState.FENCE && !fenced.containsKey(node.getKey())) {
        round.report(HaEvent.problem("fence_state_without_services", "subject", node.getKey()));
        fence(node.getKey());
      }
    }
    return changed;
  }

  /**
   * Breaks the agent lock of every node that is proven off, once, even if the node had no service
   * to recover: a stale lock would show the node as active indefinitely.
   */
  void freeLocks() {
    round.freed.removeIf(node -> round.proof(node).isEmpty());
    for (NodeName node : new TreeSet<>(round.reading.proofs().keySet())) {
      if (round.proof(node).isPresent()
          && !round.freed.contains(node)
          && round.take(LockName.agent(node))) {
        round.freed.add(node);
      }
    }
  }

  private boolean fence(NodeName node) {
    if (round.node(node) != NodeState.FENCE) {
      round.setNode(node, NodeState.FENCE);
      round.report(HaEvent.of("notification", "kind", "fence_start", "subject", node));
    }
    if (!round.take(LockName.agent(node))) {
      return false;
    }
    round.report(HaEvent.of("fence_acknowledged", "subject", node));
    round.setNode(node, NodeState.UNKNOWN);
    round.report(HaEvent.of("notification", "kind", "fence_done", "subject", node));
    return true;
  }
}
