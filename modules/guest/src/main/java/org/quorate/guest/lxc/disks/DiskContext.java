package org.quorate.guest.lxc.disks;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.Ownership;
import org.quorate.guest.config.PendingChanges;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerProcesses;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** What the commands on volumes share, and their common checks. */
public record DiskContext(
    ContainerStore store,
    GuestLocker locker,
    ContainerProcesses processes,
    Ownership ownership,
    ContainerVolumes volumes) {
  Storages storages() {
    return volumes.storages();
  }

  ContainerMounts mounts() {
    return volumes.mounts();
  }

  /** The configuration, unless it is locked or differs from the digest. */
  ContainerConfig unlocked(VmId vmid, Optional<String> digest) throws IOException {
    ContainerConfig config = store.require(vmid);
    ConfigChange.requireDigest(config, digest);
    ConfigLock.requireUnlocked(vmid, config, false);
    return config;
  }

  /**
   * @param action completes "cannot …"
   */
  void requireStopped(VmId vmid, String action) throws IOException {
    if (!processes.cgroup(vmid).isEmpty()) {
      throw new Refused("cannot " + action + " while CT " + vmid + " is running: shut it down");
    }
  }

  /**
   * For a command that writes to a volume but not to the configuration. Without quorum, HA may have
   * started the container on another node.
   */
  void requireOwned(VmId vmid, String action) {
    ownership.requirePresent("cannot " + action + " of CT " + vmid);
  }

  static MountPoint mountPoint(VmId vmid, ContainerConfig config, String key) {
    return config.mountPoint(key).orElseThrow(() -> missing(vmid, key));
  }

  /** The volume of a mount point or of {@code unusedN}. */
  static VolumeId volume(VmId vmid, ContainerConfig config, String key) {
    if (ContainerConfig.isUnusedKey(key)) {
      return config.get(key).flatMap(MountPoint::volumeIn).orElseThrow(() -> missing(vmid, key));
    }
    return mountPoint(vmid, config, key)
        .volume()
        .orElseThrow(() -> new InvalidInput(key + " is a path of the host, not a volume"));
  }

  private static InvalidInput missing(VmId vmid, String key) {
    return new InvalidInput("CT " + vmid + " has no mount point '" + Quoted.of(key) + "'");
  }

  /** The configuration with a volume updated in all current and pending options. */
  static ContainerConfig renamed(ContainerConfig config, VolumeId old, Volume now) {
    ContainerConfig changed = config;
    for (Map.Entry<String, String> option : renamed(config.values(), old, now).entrySet()) {
      changed = changed.with(option.getKey(), option.getValue());
    }
    PendingChanges pending = config.pending();
    for (Map.Entry<String, String> option : renamed(pending.values(), old, now).entrySet()) {
      pending = pending.with(option.getKey(), option.getValue());
    }
    return pending.equals(config.pending()) ? changed : changed.withPending(pending);
  }

  private static Map<String, String> renamed(Map<String, String> values, VolumeId old, Volume now) {
    Map<String, String> changed = new TreeMap<>();
    ContainerConfig.volumesIn(values)
        .forEach(
            (key, volume) -> {
              if (volume.isSameAs(old)) {
                changed.put(
                    key,
                    MountPoint.of(key, values.getOrDefault(key, ""))
                        .map(mount -> mount.allocated(now.id(), now.size()).toString())
                        .orElse(now.id().toString()));
              }
            });
    return changed;
  }
}
