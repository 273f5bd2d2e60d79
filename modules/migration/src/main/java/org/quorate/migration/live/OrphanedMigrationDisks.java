package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords.Move;
import org.quorate.guest.moving.records.MigrationDiskRecords.Side;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.disks.SourceDiskCleanup;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.diskmove.OrphanedDiskAction;
import org.quorate.vm.diskmove.OrphanedDiskAction.GuestLocation;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;

/**
 * Cleans up the source volumes of abandoned migrations by executing the decisions of {@link
 * OrphanedDiskAction}.
 */
public final class OrphanedMigrationDisks {

  /** Any other operation on the guest has priority. */
  private static final Duration NO_WAIT = Duration.ZERO;

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final GuestLocks locks;
  private final QemuProcesses processes;
  private final MigrationDiskRecords diskRecords;
  private final MigrationRecords migrationRecords;
  private final SourceDiskCleanup sourceDiskCleanup;
  private final ClusterPeers cluster;

  public OrphanedMigrationDisks(
      GuestSettings settings,
      VmConfigStore store,
      GuestLocks locks,
      QemuProcesses processes,
      MigrationDiskRecords diskRecords,
      MigrationRecords migrationRecords,
      SourceDiskCleanup sourceDiskCleanup,
      ClusterPeers cluster) {
    this.settings = settings;
    this.store = store;
    this.locks = locks;
    this.processes = processes;
    this.diskRecords = diskRecords;
    this.migrationRecords = migrationRecords;
    this.sourceDiskCleanup = sourceDiskCleanup;

    this.cluster = cluster;
  }

  /**
   * Recovers {@link MigrationDiskRecords#SOURCE_DISKS}. Without quorum the guest's node is unknown.
   */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    if (!cluster.quorate()) {
      return Outcome.RETRY;
    }
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locks.take(vmid, NO_WAIT)) {
      if (held == null || migrationRecords.has(vmid) || processes.find(vmid).isPresent()) {
        return Outcome.RETRY;
      }
      Optional<Move> move = diskRecords.read(Side.LEAVING, vmid);
      if (move.isPresent()) {
        left(vmid, move.get(), progress);
      }
      return diskRecords.read(Side.LEAVING, vmid).isPresent() ? Outcome.RETRY : Outcome.DONE;
    }
  }

  private void left(VmId vmid, Move move, Progress progress) throws IOException {
    GuestLocation guest = whereabouts(vmid);
    boolean copied = guest == GuestLocation.AWAY && hasCopies(vmid, move);
    switch (OrphanedDiskAction.left(copied ? GuestLocation.AWAY_WITH_COPY : guest)) {
      case FORGET -> sourceDiskCleanup.keep(vmid);
      case FREE -> sourceDiskCleanup.free(vmid, progress);
      case WAIT -> {}
    }
  }

  private GuestLocation whereabouts(VmId vmid) throws IOException {
    NodeName owner = store.everywhere().get(vmid);
    Optional<VmConfig> config = owner == null ? Optional.empty() : store.read(owner, vmid);
    boolean moving = config.filter(ConfigLock::isMigrating).isPresent();
    if (settings.node().equals(owner)) {
      return moving ? GuestLocation.HERE_MOVING : GuestLocation.HERE;
    }
    return moving ? GuestLocation.AWAY_MOVING : GuestLocation.AWAY;
  }

  /**
   * Whether the guest is on the target, has all its disks there, and uses none of the source
   * volumes.
   */
  private boolean hasCopies(VmId vmid, Move move) throws IOException {
    return sourceDiskCleanup.isAdopted(vmid, cluster)
        && cluster.target(move.other()).obstacles(vmid, false).isEmpty();
  }
}
