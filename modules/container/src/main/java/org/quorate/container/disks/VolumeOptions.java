package org.quorate.container.disks;

import java.util.Map;
import java.util.TreeMap;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.guest.config.PendingChanges;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Finds and replaces the volumes in a container's options. */
final class VolumeOptions {
  private VolumeOptions() {}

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
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ct.volume.host-path", "{key} is a path of the host, not a volume", key)));
  }

  private static InvalidInput missing(VmId vmid, String key) {
    return new InvalidInput(
        Message.of(
            "ct.volume.no-mount-point",
            "CT {vmid} has no mount point '{key}'",
            vmid,
            Quoted.of(key)));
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
        .forEach((key, volume) -> {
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
