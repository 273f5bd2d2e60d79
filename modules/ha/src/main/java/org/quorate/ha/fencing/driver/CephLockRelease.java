package org.quorate.ha.fencing.driver;

import java.util.HashSet;
import java.util.Set;
import org.quorate.model.NodeName;

/** Makes Ceph release the resources that a powered-off node left open, once per loss. */
final class CephLockRelease {
  private final Agents agents;

  /**
   * Nodes for which the release was requested; an entry is removed together with the node's proof.
   */
  private final Set<NodeName> asked = new HashSet<>();

  CephLockRelease(Agents agents) {
    this.agents = agents;
  }

  /**
   * @param off nodes that this node has powered off
   * @param inCeph lost nodes that may have open Ceph resources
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
