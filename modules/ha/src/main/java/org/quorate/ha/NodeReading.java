package org.quorate.ha;

import org.quorate.model.NodeName;

/**
 * The current state of a cluster node as seen from this node.
 *
 * @param nodeid its Corosync node ID
 * @param online its cluster file system is in the kvstore group
 * @param member it is in the quorum membership of Corosync
 */
public record NodeReading(NodeName name, int nodeid, boolean online, boolean member) {
  /** Whether the node is both online and a member; only then may it be given work. */
  public boolean up() {
    return online && member;
  }
}
