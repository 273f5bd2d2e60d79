package org.quorate.offsite.store;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.config.NextId;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.guest.volume.VolumeRecorder;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.offsite.store.history.Blocks;
import org.quorate.offsite.store.history.Segment;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.tree.Mount;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.vm.config.Drive;

/**
 * Creates a guest from a recovery point's history. It needs no lock of the replica, as long as the
 * segments are kept.
 *
 * @param segments of each disk, by option
 */
record TestCopy(
    ReplicaNode node,
    GuestDefinition guest,
    StoredPoint point,
    Blocks blocks,
    Map<String, List<Segment>> segments) {
  /** Other tasks may take the same free ID. */
  private static final int ATTEMPTS = 20;

  VmId create(NameMapping bridges, String marker, Progress progress)
      throws IOException, InterruptedException {
    return create(node.guests(guest.type()), bridges, marker, progress);
  }

  private <C extends GuestConfig> VmId create(
      GuestVolumes<C> guests, NameMapping bridges, String marker, Progress progress)
      throws IOException, InterruptedException {
    ReplicaConfig config = ReplicaConfig.of(guest).withBridges(bridges).isolated(marker);
    Set<VmId> taken = new HashSet<>(ReplicaIndex.ids(node.etcPve()));
    String datacenter =
        Mount.file(node.etcPve().resolve("datacenter.cfg")).map(FileText::text).orElse("");
    for (int attempt = 1; ; attempt++) {
      taken.addAll(guests.store().everywhere().keySet());
      VmId vmid = NextId.temporary(datacenter, taken);
      taken.add(vmid);
      RecordedVolumes<C> volumes;
      try {
        volumes = guests.reserve(vmid, vmid);
      } catch (FileAlreadyExistsException | Refused justTaken) {
        if (attempt == ATTEMPTS) {
          throw justTaken;
        }
        continue;
      }
      try (volumes) {
        fill(guests, vmid, config, volumes, progress);
      }
      return vmid;
    }
  }

  private <C extends GuestConfig> void fill(
      GuestVolumes<C> guests,
      VmId vmid,
      ReplicaConfig sent,
      RecordedVolumes<C> volumes,
      Progress progress)
      throws IOException, InterruptedException {
    try {
      ReplicaConfig config = Media.of(node, vmid, sent);
      for (String key : sent.disks().keySet()) {
        Optional<StoredPoint.Disk> disk =
            point.disks().stream().filter(one -> one.key().equals(key)).findAny();
        config =
            disk.isPresent()
                ? config.withDisk(
                    key, copy(disk.get(), vmid, volumes, progress), disk.get().bytes())
                : config.without(key);
      }
      for (Drive drive : config.drives()) {
        if (drive.isSeed()) {
          VolumeId id = drive.volume().orElseThrow();
          var seed =
              volumes.create(claim ->
                  node.storages()
                      .seed(
                          id.storage(), vmid, DirectoryLayout.format(id), Drive.SEED_SIZE, claim));
        }
      }
      volumes.copyRules(Media.rules(guest), progress);
      volumes.name(guests.store().parse(config.text()));
      volumes.keep();
    } catch (IOException | InterruptedException | RuntimeException failed) {
      try {
        volumes.undoEvenIfCancelled();
      } catch (IOException left) {
        failed.addSuppressed(left);
      }
      throw failed;
    }
  }

  private VolumeId copy(
      StoredPoint.Disk disk, VmId vmid, VolumeRecorder recorder, Progress progress)
      throws IOException, InterruptedException {
    StorageId storage = new StorageId(disk.storage());
    VolumeAllocator.requireSpace(node.storages(), storage, new DiskSize(disk.bytes()), progress);
    VolumeId volume = node.freeName(storage, vmid, disk.format(), List.of());
    var made =
        recorder.create(claim -> {
          var recorded = claim.claim(volume);
          return node.create(guest.type(), volume, disk.bytes());
        });
    progress.line(disk.key() + ": copying recovery point " + point.id() + " to '" + volume + "'");
    Heads.fill(
        node, blocks, segments.getOrDefault(disk.key(), List.of()), disk.bytes(), volume, () -> {});
    node.prepare(guest.type(), volume);
    return volume;
  }
}
