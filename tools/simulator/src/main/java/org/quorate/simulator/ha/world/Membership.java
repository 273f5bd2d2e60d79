package org.quorate.simulator.ha.world;

import java.util.Set;
import org.quorate.model.NodeName;

/**
 * What a node knows of the cluster.
 *
 * @param id equal on nodes that are members together
 * @param nodes those in corosync.conf
 * @param members those in Corosync's membership
 * @param online those whose cluster file system runs
 * @param synced this node's tree is that of the cluster
 * @param epoch the open epoch's number; 0 without one
 * @param formingMs how long before it opened its members were known
 */
public record Membership(
    long id,
    Set<NodeName> nodes,
    Set<NodeName> members,
    Set<NodeName> online,
    boolean quorate,
    boolean synced,
    long epoch,
    long formingMs) {
  /** Whether locks that were timed in the other one can be timed on in this one. */
  boolean isSameView(Membership other) {
    return id == other.id
        && quorate == other.quorate
        && synced == other.synced
        && nodes.equals(other.nodes)
        && online.equals(other.online);
  }
}
