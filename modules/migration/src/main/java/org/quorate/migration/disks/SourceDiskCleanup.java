package org.quorate.migration.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords.Disk;
import org.quorate.guest.moving.records.MigrationDiskRecords.Move;
import org.quorate.guest.moving.records.MigrationDiskRecords.Side;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.ConfiguredDisks;

/** Frees the source volumes of the disks that a migration has copied. */
public final class SourceDiskCleanup {

  private final VmConfigStore store;
  private final Storages storages;
  private final MigrationDiskRecords diskRecords;

  public SourceDiskCleanup(
      VmConfigStore store, Storages storages, MigrationDiskRecords diskRecords) {
    this.store = store;
    this.storages = storages;
    this.diskRecords = diskRecords;
  }

  /** Records the volumes once their copies are complete, right before the handover. */
  public void note(Migration migration, NodeName there, VmConfig config, Iterable<String> keys)
      throws IOException {
    List<Disk> disks = new ArrayList<>();
    for (String key : keys) {
      VolumeId volume = ConfiguredDisks.volume(config, key);
      disks.add(new Disk(key, volume, volume));
    }
    diskRecords.write(Side.LEAVING, migration.vmid(), new Move(there, migration.id(), disks));
  }

  /** Keeps the volumes, because the guest stays on this node. */
  public void keep(VmId vmid) throws IOException {
    diskRecords.remove(Side.LEAVING, vmid);
  }

  /** Whether volumes of the guest are recorded to be freed. */
  public boolean has(VmId vmid) throws IOException {
    return diskRecords.read(Side.LEAVING, vmid).isPresent();
  }

  /**
   * Whether the target has adopted the copies: it has unlocked the guest, whose configuration has
   * either other volumes, or volumes of these names that the target finds on its own storage.
   */
  public boolean isAdopted(VmId vmid, ClusterPeers cluster) throws IOException {
    Move move = diskRecords.read(Side.LEAVING, vmid).orElse(null);
    VmConfig there = move == null ? null : store.read(move.other(), vmid).orElse(null);
    if (move == null || there == null || ConfigLock.isMigrating(there)) {
      return false;
    }
    Set<VolumeId> named = ConfiguredDisks.named(there);
    for (Disk disk : move.disks()) {
      VolumeId volume = disk.volume();
      if (named.contains(volume)
          && (storages.definition(volume.storage()).shared()
              || cluster.target(move.other()).findVolume(vmid, volume).isEmpty())) {
        return false;
      }
    }
    return true;
  }

  /**
   * Frees the volumes; call it only if {@link #isAdopted}. One that cannot be freed stays recorded
   * and is retried later.
   */
  public void free(VmId vmid, Progress progress) throws IOException {
    Optional<Move> move = diskRecords.read(Side.LEAVING, vmid);
    if (move.isEmpty() || store.read(vmid).isPresent()) {
      return;
    }
    List<Disk> resisting = new ArrayList<>();
    for (Disk disk : move.get().disks()) {
      try {
        storages.free(disk.volume());
        progress.line("freed '" + disk.volume() + "' on this node");
      } catch (IOException | InvalidInput later) {
        resisting.add(disk);
        progress.warn(
            "cannot free '" + disk.volume() + "', will retry: " + ErrorText.describe(later));
      }
    }
    if (resisting.isEmpty()) {
      diskRecords.remove(Side.LEAVING, vmid);
    } else {
      diskRecords.write(
          Side.LEAVING, vmid, new Move(move.get().other(), move.get().id(), resisting));
    }
  }
}
