package org.quorate.clusterfs.machine;

import java.util.Set;
import org.quorate.clusterfs.ClusterInfo;
import org.quorate.clusterfs.Continuity;
import org.quorate.clusterfs.Durability;
import org.quorate.clusterfs.Identity;
import org.quorate.clusterfs.kvstore.StatusTable;

/**
 * The components of {@link ClusterInfo}. Most steps change none of them, and rebuilding it for each
 * of thousands of messages per second would cost more than the messages.
 */
record InfoParts(
    Cluster cluster,
    boolean synced,
    Durability durability,
    Continuity continuity,
    Set<Integer> online,
    StatusTable table) {
  /** Compares by identity: each part is replaced as a whole when it changes. */
  @SuppressWarnings("ReferenceEquality")
  boolean isSame(InfoParts other) {
    return cluster == other.cluster
        && online == other.online
        && (table == other.table || table.describesSameNodes(other.table))
        && synced == other.synced
        && isSame(continuity, other.continuity)
        && isSame(durability, other.durability);
  }

  /** Runs after every step; the record's generated method is slow until C2 has compiled it. */
  private static boolean isSame(Durability one, Durability other) {
    return one.writable() == other.writable()
        && one.majority() == other.majority()
        && one.epoch() == other.epoch()
        && one.because().equals(other.because())
        && (one.foreign().isEmpty()
            ? other.foreign().isEmpty()
            : one.foreign().equals(other.foreign()));
  }

  private static boolean isSame(Continuity one, Continuity other) {
    return one.formingMs() == other.formingMs()
        && one.device() == other.device()
        && one.guarded() == other.guarded()
        && one.strong() == other.strong()
        && one.nodes().equals(other.nodes())
        && one.hungDisks().equals(other.hungDisks());
  }

  ClusterInfo info(Identity identity, long version) {
    return cluster.info(identity, synced, durability, continuity, online, table, version);
  }
}
