package org.quorate.migration.disks;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.guest.volume.ReplicaNames;
import org.quorate.migration.nodes.FoundVolume;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.ConfiguredDisks;

/** Reports to the source of an offline migration what this node has under a volume's name. */
public final class VolumeLookup {

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages nodeStorages;
  private final MigrationDiskRecords diskRecords;

  public VolumeLookup(
      GuestSettings settings,
      VmConfigStore store,
      Storages nodeStorages,
      MigrationDiskRecords diskRecords) {
    this.settings = settings;
    this.store = store;
    this.nodeStorages = nodeStorages;
    this.diskRecords = diskRecords;
  }

  /** Empty if this node has no such volume. */
  public Optional<FoundVolume> find(VmId vmid, VolumeId volume) throws IOException {
    if (!ConfiguredDisks.owned(vmid, store.requireOnAnyNode(vmid)).contains(volume)) {
      throw new Refused(
          Message.of(
              "migration.foreign-volume", "'{volume}' is not a volume of VM {vmid}", volume, vmid));
    }
    Optional<Volume> found = nodeStorages.find(volume);
    return found.isEmpty()
        ? Optional.empty()
        : Optional.of(new FoundVolume(found.get().size(), changed(volume), copy(vmid, volume)));
  }

  /** The time of a device file says when it was activated, not when it was written. */
  private Optional<Instant> changed(VolumeId volume) throws IOException {
    Storages storages = nodeStorages;
    return storages.hasFiles(storages.definition(volume.storage()))
        ? Optional.of(Files.getLastModifiedTime(storages.path(volume)).toInstant())
        : Optional.empty();
  }

  private Optional<Message> copy(VmId vmid, VolumeId volume) throws IOException {
    ReplicaInventory holding = new ReplicaRecords(settings.replicas()).read(vmid);
    if (Stream.concat(holding.disks().stream(), holding.arriving().stream())
        .anyMatch(disk -> disk.volume().own().equals(volume.own()))) {
      return Optional.of(Message.of("migration.copy.replica", "a replica"));
    }
    if (ReplicaNames.isReserved(volume)) {
      return Optional.of(
          Message.of("migration.copy.conflict", "a conflict copy or an incomplete replica"));
    }
    if (diskRecords.names(vmid, volume)) {
      return Optional.of(
          Message.of("migration.copy.orphan", "an orphaned volume from a migration"));
    }
    return new CurrentDisks(settings, nodeStorages).contains(vmid, volume)
        ? Optional.empty()
        : Optional.of(
            Message.of("migration.copy.unknown", "a volume that the VM is not known to have used"));
  }
}
