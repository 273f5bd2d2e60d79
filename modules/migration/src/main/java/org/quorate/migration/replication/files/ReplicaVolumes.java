package org.quorate.migration.replication.files;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.blocks.stream.BlockTransfer;
import org.quorate.blocks.stream.Transfer;
import org.quorate.guest.volume.ReplicaNames;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;

/**
 * Replicas on block storages with snapshots. A full copy is received into a separate volume.
 * Changes are written into the replica, while a snapshot preserves the last complete recovery point
 * until the sync is complete.
 */
final class ReplicaVolumes implements ReplicaStore {

  /** The snapshot of the last complete recovery point. No user's snapshot can have this name. */
  static final String PREVIOUS = "before.sync";

  /** Its name in a sync that 0.2.0 began. Users can choose this name, too. */
  private static final String LEGACY_PREVIOUS = "replica";

  private final Storages storages;
  private final List<String> snapshotNames;

  /**
   * @param legacySync whether 0.2.0 began the sync
   */
  ReplicaVolumes(Storages storages, boolean legacySync) {
    this.storages = storages;
    this.snapshotNames = legacySync ? List.of(PREVIOUS, LEGACY_PREVIOUS) : List.of(PREVIOUS);
  }

  static boolean supports(StorageDefinition storage) {
    return storage.has(StorageTrait.DEVICE_SNAPSHOTS) && !storage.shared();
  }

  private VolumeSnapshots snapshots(VolumeId volume) throws IOException {
    return storages
        .snapshots(volume)
        .orElseThrow(() ->
            new IOException(
                "'" + volume + "' does not support the snapshots that replication needs"));
  }

  /**
   * The snapshot behind which changes are written into the replica. A full copy has none: the
   * volume in its way may be any disk, with users' snapshots.
   */
  private Optional<String> previous(ReplicaDisk disk) throws IOException, InterruptedException {
    VolumeId volume = disk.volume();
    // On thin LVM, asking for the snapshot restores the name after an interrupted rollback.
    boolean mayLackName =
        storages.definition(volume.storage()).has(StorageTrait.ROLLBACK_REPLACES_VOLUME);
    boolean fullCopy =
        disk.basis() == SyncBase.NOTHING || (disk.basis() == SyncBase.REST && replaces(disk));
    if (!fullCopy && (mayLackName || storages.find(volume).isPresent())) {
      for (String name : snapshotNames) {
        if (snapshots(volume).has(name)) {
          return Optional.of(name);
        }
      }
    }
    return Optional.empty();
  }

  @Override
  public Destination make(ReplicaDisk disk) throws IOException, InterruptedException {
    VolumeId volume = disk.volume();
    VolumeId arriving = ReplicaNames.arriving(volume);
    DiskSize size = new DiskSize(disk.bytes());
    if (disk.basis() == SyncBase.REPLICA) {
      snapshots(volume).take(PREVIOUS);
      var grown = storages.grow(volume, size, false);
    } else if (disk.basis() == SyncBase.NOTHING) {
      storages.free(arriving);
      var made =
          storages.definition(volume.storage()).holdsImages()
              ? storages.create(
                  volume.storage(),
                  volume
                      .owner()
                      .orElseThrow(() ->
                          new InvalidInput(
                              Message.of(
                                  "replica.not-a-disk", "'{volume}' is not a disk", volume))),
                  arriving.name(),
                  DiskFormat.RAW,
                  size)
              : storages.createForContainer(arriving, size);
    }
    VolumeId open = previous(disk).isPresent() ? volume : arriving;
    if (storages.find(open).isEmpty()) {
      throw new InvalidInput(
          Message.of(
              "replication.transfer-ended",
              "the transfer of '{volume}' is no longer in progress: restart the sync",
              volume));
    }
    storages.activate(open);
    // A device can be larger than the disk, which the source's QEMU would reject.
    return new Destination(
        storages.path(open),
        Map.of(
            "driver",
            DiskFormat.RAW.word(),
            "size",
            disk.bytes(),
            "discard",
            "unmap",
            "detect-zeroes", // a copy writes zeros where the disk was empty
            "unmap",
            "file",
            Map.of(
                "driver",
                "host_device",
                "filename",
                storages.path(open).toString(),
                "discard",
                "unmap")),
        disk.basis() == SyncBase.NOTHING && storages.allocatesZeroed(volume.storage()));
  }

  @Override
  public Transfer receive(ReplicaDisk disk) throws IOException, InterruptedException {
    Destination to = make(disk);
    BlockTransfer.Base fresh = to.zeroed() ? BlockTransfer.Base.ZEROS : BlockTransfer.Base.UNKNOWN;
    return BlockTransfer.receiver(
        to.path(),
        disk.bytes(),
        disk.basis() == SyncBase.REPLICA ? BlockTransfer.Base.EARLIER_STATE : fresh);
  }

  @Override
  public boolean replaces(ReplicaDisk disk) throws IOException {
    return storages.find(ReplicaNames.arriving(disk.volume())).isPresent();
  }

  @Override
  public void apply(VmId guest, ReplicaDisk disk) throws IOException, InterruptedException {
    VolumeId volume = disk.volume();
    if (replaces(disk)) {
      storages.freeReplaced(volume, guest);
      var placed = storages.renamed(ReplicaNames.arriving(volume), volume);
      return;
    }
    Optional<String> previous = previous(disk);
    if (previous.isPresent()) {
      snapshots(volume).delete(previous.get());
    }
  }

  @Override
  public void drop(ReplicaDisk disk) throws IOException, InterruptedException {
    Optional<String> previous = previous(disk);
    storages.free(ReplicaNames.arriving(disk.volume()));
    if (previous.isPresent()) {
      snapshots(disk.volume()).rollback(previous.get());
      snapshots(disk.volume()).delete(previous.get());
    }
  }

  /** The changes are in the replica already. */
  @Override
  public void requireRoom(ReplicaDisk disk) {}

  /** On thin LVM only the guest's QEMU tracks changes. */
  @Override
  public void mark(ReplicaDisk disk, String bitmap) throws IOException {
    Optional<VolumeChanges> changes = storages.changes(disk.volume());
    if (changes.isPresent()) {
      changes.get().mark(bitmap);
    }
  }
}
