package org.quorate.ha.fencing.driver;

import java.util.HashSet;
import java.util.Set;
import org.quorate.model.NodeName;

/** Has Ceph free what a node whose power was cut left open there, once for each loss. */
final class CephLockRelease {
  private final Agents agents;

  /** For whom it was asked; an entry goes with the proof of that node's loss. */
  private final Set<NodeName> asked = new HashSet<>();

  CephLockRelease(Agents agents) {
    this.agents = agents;
  }

  /**
   * @param off nodes that this one has switched off
   * @param inCeph lost nodes that may have something open there
   */
  void look(Set<NodeName> off, Set<NodeName> inCeph) {
    asked.retainAll(off);
    for (NodeName node : off) {
      if (inCeph.contains(node) && asked.add(node)) {
        agents.release(node, StorageAgent.CEPH);
      }
    }
  }
}
