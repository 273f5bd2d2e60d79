package org.quorate.guest.replication.source;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.files.CleanupNotes;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.migration.live.MigrationSource;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.replication.files.SourceTokens;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.replication.RecoveryPoint;
import org.quorate.storage.VolumeId;

/** Removes a guest's replicas from other nodes. */
public record ReplicaCleanup(Workplace at, Cluster cluster) {
  /** Removes the replica of one of this node's guests. It stops counting before it is freed. */
  void remove(VmId vmid, NodeName target) throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) { // a migration may be about to use the replica
      if (MigrationSource.hasLocked(at.config(vmid))) {
        throw new Refused("VM " + vmid + " is being migrated: its replica is removed later");
      }
      removeLocked(vmid, target);
    }
  }

  private void removeLocked(VmId vmid, NodeName target) throws IOException {
    ReplicaCatalogs catalogs = at.store().catalogs();
    // The point stays listed without disks, so that a destroy still finds it if this fails.
    var emptied =
        catalogs.change(
            vmid,
            now -> now.reported(target, now.replica(target).map(RecoveryPoint::id), Set.of()));
    List<VolumeId> volumes =
        ReplicatedDisks.of(at, at.config(vmid), target).disks().stream()
            .map(disk -> VolumeId.parse(disk.volume()))
            .toList();
    try (SourceTokens tokens = SourceTokens.place(at.storages(), at.settings().node(), volumes)) {
      cluster.replicas(target).remove(vmid);
    }
    var gone = catalogs.change(vmid, now -> now.without(target));
  }

  /** Has the nodes that keep replicas of a guest that was just destroyed remove them now. */
  public void afterDestroy(VmId vmid, Progress progress) throws IOException {
    CleanupNotes notes = at.store().catalogs().notes();
    for (NodeName node : notes.withObsoleteReplica(vmid)) {
      try {
        if (!cluster.online().contains(node)) {
          throw new Refused("it is offline");
        }
        if (!node.equals(at.settings().node())) {
          cluster.replicas(node).remove(vmid);
          progress.line("removed the replica on node '" + node + "'");
        }
        notes.clearObsolete(node, vmid);
      } catch (IOException | Refused | InvalidInput later) {
        progress.warn(
            "the replica on node '%s' could not be removed: %s. That node removes it when it can"
                .formatted(node, later.getMessage()));
      }
    }
  }
}
