package org.quorate.guest.lxc.disks;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.importing.DiskImport;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Adds a container's unreferenced volumes as unused, and updates the sizes. */
record VolumeRescan(DiskContext node) {
  /** A container that is refused only causes a warning. */
  void all(boolean dryRun, Progress progress) throws IOException, InterruptedException {
    for (VmId vmid : node.store().local()) {
      try {
        one(vmid, dryRun, progress);
      } catch (InvalidInput | Refused skipped) {
        progress.warn("CT " + vmid + ": " + skipped.getMessage());
      }
    }
  }

  void one(VmId vmid, boolean dryRun, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.unlocked(vmid, Optional.empty());
      ContainerConfig now = config;
      for (MountPoint mount : config.mountPoints()) {
        Optional<Volume> volume =
            mount.volume().isPresent()
                ? node.storages().find(mount.volume().get())
                : Optional.empty();
        if (volume.isPresent() && !mount.size().equals(Optional.of(volume.get().size()))) {
          now = now.with(mount.withSize(volume.get().size()));
          progress.line("CT %s: %s: size is %s".formatted(vmid, mount.key(), volume.get().size()));
        }
      }
      List<VolumeId> own = node.storages().containerVolumes(vmid, _ -> true);
      for (VolumeId volume : DiskImport.unreferenced(node.storages(), own, progress)) {
        now = now.withUnused(volume);
        progress.line("CT %s: found '%s', which is unused".formatted(vmid, volume));
      }
      if (!dryRun && !now.text().equals(config.text())) {
        node.store().write(vmid, now);
      }
    }
  }
}
