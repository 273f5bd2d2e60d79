package org.quorate.guest.lxc.disks;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.edit.NewVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Moves a stopped container's volume to another storage. */
record VolumeMove(DiskContext node, NewVolumes.Factory newVolumes) {
  void move(
      VmId vmid,
      String key,
      StorageId target,
      boolean delete,
      Optional<String> digest,
      long bytesPerSecond,
      Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.unlocked(vmid, digest);
      VolumeId old = DiskContext.volume(vmid, config, key);
      if (!ContainerConfig.isUnusedKey(key)) {
        node.requireStopped(vmid, "move " + key);
      }
      // The move turns a linked clone into a full volume.
      if (old.origin().isEmpty() && target.equals(old.storage())) {
        throw new InvalidInput(key + " is already on '" + target + "': specify another storage");
      }
      node.storages().requireContainers(target);
      node.mounts().releaseAbandoned(vmid);
      if (delete) {
        requireFreeable(vmid, config, key, old);
      }
      node.store().write(vmid, config); // without quorum it is refused here, before the copy
      NewVolumes allocated = newVolumes.of(vmid);
      boolean done = false;
      try {
        allocated.replace(delete ? List.of(old) : List.of());
        Volume fresh =
            node.volumes()
                .copy(
                    old, Optional.empty(), target, vmid, bytesPerSecond, allocated::add, progress);
        if (config.isTemplate() && old.isBase() && node.storages().links(target)) {
          allocated.add(fresh.id().asBase());
          fresh = node.storages().toBase(fresh.id());
        }
        ContainerConfig moved = DiskContext.renamed(config, old, fresh);
        allocated.name(delete ? moved : moved.withUnused(old), config);
        done = true;
      } finally {
        if (!done) {
          allocated.undo();
        }
      }
      allocated.keepAndFree(progress);
    }
  }

  private void requireFreeable(VmId vmid, ContainerConfig config, String key, VolumeId old)
      throws IOException {
    if (!old.owner().equals(Optional.of(vmid))) {
      throw new Refused(
          "cannot delete '%s' after the move: it is not owned by CT %s. Move it without --delete"
              .formatted(old, vmid));
    }
    if (config.snapshotVolumes().stream().anyMatch(old::isSameAs)) {
      throw new Refused(
          key + " is used by snapshots: delete them first, or move it without --delete");
    }
    Optional<String> clones = node.storages().need(old);
    if (clones.isPresent()) {
      throw new Refused(clones.get());
    }
    node.storages().requireExclusive("free", old, vmid);
    node.mounts().requireUnmounted(old, true);
  }
}
