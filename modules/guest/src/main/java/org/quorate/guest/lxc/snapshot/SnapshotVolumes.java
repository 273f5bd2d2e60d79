package org.quorate.guest.lxc.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.snapshot.DiskRollback;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.storage.node.VolumeChains.Operation;

/** Snapshots a set of container volumes: all of them, or none. */
public record SnapshotVolumes(Storages storages, ContainerFreeze freeze)
    implements DiskRollback.Volumes {
  /** The volumes of the mount points among these options, by key. */
  public static SortedMap<String, VolumeId> in(Map<String, String> values) {
    SortedMap<String, VolumeId> volumes = ContainerConfig.volumesIn(values);
    volumes.keySet().removeIf(ContainerConfig::isUnusedKey);
    return volumes;
  }

  /** Why these volumes cannot have a snapshot; empty if they can. */
  public Optional<String> obstacle(SortedMap<String, VolumeId> volumes) throws IOException {
    if (!volumes.containsKey(MountPoint.ROOTFS)) {
      return Optional.of("rootfs is not a storage volume");
    }
    for (Map.Entry<String, VolumeId> entry : volumes.entrySet()) {
      VolumeId volume = entry.getValue();
      String what = entry.getKey() + ": '" + volume + "' ";
      if (volume.isBase()) {
        return Optional.of(what + "is a template's read-only base volume: clone the template");
      }
      try {
        new VolumeChains(storages).require(Operation.SNAPSHOT, volume);
      } catch (Refused | InvalidInput chained) {
        return Optional.of(String.valueOf(chained.getMessage()));
      }
      if (supported(volume).isEmpty()) {
        return Optional.of(
            what
                + "does not support snapshots: move it to thin LVM, ZFS, RBD or btrfs with 'pct move-volume'");
      }
    }
    return Optional.empty();
  }

  private Optional<VolumeSnapshots> supported(VolumeId volume) throws IOException {
    return storages.snapshots(volume).filter(snapshots -> !snapshots.inside());
  }

  /** Takes the snapshots at one point in time. Call with the container's lock held. */
  public void takeAll(VmId vmid, Collection<VolumeId> volumes, String name)
      throws IOException, InterruptedException {
    List<VolumeId> taken = new ArrayList<>();
    boolean all = false;
    try {
      freeze.whileVolumesFrozen(
          vmid,
          () -> {
            for (VolumeId volume : volumes) {
              Uninterruptible.run(() -> take(volume, name));
              taken.add(volume);
            }
          });
      all = true;
    } finally {
      if (!all) {
        for (VolumeId volume : taken) {
          delete(volume, name);
        }
      }
    }
  }

  /** Deletes the volume's snapshot if both exist, even in a cancelled task. */
  public void delete(VolumeId volume, String name) throws IOException {
    Uninterruptible.run(
        () -> {
          if (has(volume, name)) {
            of(volume).delete(name);
          }
        });
  }

  private boolean has(VolumeId volume, String name) throws IOException, InterruptedException {
    return storages.find(volume).isPresent()
        && supported(volume).isPresent()
        && of(volume).has(name);
  }

  /** Refuses if a volume cannot be rolled back to the snapshot. */
  void requireRollback(VmId vmid, SortedMap<String, VolumeId> volumes, String name)
      throws IOException, InterruptedException {
    for (Map.Entry<String, VolumeId> entry : volumes.entrySet()) {
      VolumeId volume = entry.getValue();
      String what = entry.getKey() + ": '" + volume + "' ";
      new VolumeChains(storages).require(Operation.ROLL_BACK, volume);
      if (!has(volume, name)) {
        throw new Refused(
            what + "has no snapshot '" + name + "': choose another one, see 'pct listsnapshot'");
      }
      List<String> newer = of(volume).inTheWay(name);
      if (!newer.isEmpty()) {
        throw new Refused(
            what
                + "can only be rolled back to its most recent snapshot: delete "
                + String.join(", ", newer)
                + " first, with 'pct delsnapshot', or with 'zfs destroy' if another program created it");
      }
      storages.requireExclusive("roll back", volume, vmid);
    }
  }

  @Override
  public VolumeSnapshots of(VolumeId volume) throws IOException {
    return supported(volume)
        .orElseThrow(() -> new Refused("'" + volume + "' does not support snapshots"));
  }

  @Override
  public void take(VolumeId volume, String name) throws IOException, InterruptedException {
    of(volume).take(name);
  }

  @Override
  public void rollback(VolumeId volume, String name) throws IOException, InterruptedException {
    of(volume).rollback(name);
  }
}
