package org.quorate.guest.lxc.disks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.config.MountPoint;
import org.quorate.guest.lxc.edit.NewVolumes;
import org.quorate.guest.lxc.volume.VolumeMaintenance;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.container.VolumeRecord;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;

/**
 * The commands on the volumes of this node's containers. A {@code key} is {@code rootfs} or {@code
 * mpN}; a {@code digest} is the expected one of the configuration, or empty to skip the check.
 */
public final class ContainerDisks {
  /** The lock of {@link #mount}. */
  public static final String MOUNTED = "mounted";

  private static final String LOCK = "lock";

  private final DiskContext node;
  private final NewVolumes.Factory newVolumes;
  private final ContainerReassignment reassignment;
  private final VolumeMaintenance maintenance;

  /** A mount point with the space of its file system, in bytes. */
  public record Usage(MountPoint mount, long size, long used, long available) {}

  public ContainerDisks(
      DiskContext node, NewVolumes.Factory newVolumes, ContainerReassignment reassignment) {
    this.node = node;
    this.newVolumes = newVolumes;
    this.reassignment = reassignment;
    this.maintenance = new VolumeMaintenance(node.volumes());
  }

  /**
   * Grows a volume and its file system, also while the container runs. With the present size it
   * completes an interrupted resize.
   *
   * @param size the new size, {@code 40G}, or the increment, {@code +10G}
   */
  public void resize(VmId vmid, String key, String size, Optional<String> digest, Progress progress)
      throws IOException, InterruptedException {
    boolean added = size.startsWith("+");
    DiskSize given = DiskSize.parse(added ? size.substring(1) : size);
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.unlocked(vmid, digest);
      MountPoint mount = DiskContext.mountPoint(vmid, config, key);
      Volume now = node.volumes().existing(DiskContext.volume(vmid, config, key));
      DiskSize wanted = added ? new DiskSize(now.size().bytes() + given.bytes()) : given;
      requireGrowable(key, now, wanted);
      Optional<VolumeRecord> live = node.mounts().mounted(vmid, key);
      if (live.isEmpty()) {
        node.mounts().releaseAbandoned(vmid);
        node.mounts().requireUnmounted(now.id(), true);
      } else if (!now.id().isSubvolume() && !live.get().writable()) {
        throw new Refused(key + " is mounted read-only: shut CT " + vmid + " down to resize it");
      }
      // Without quorum the new size could not be recorded, so fail before resizing.
      node.store().write(vmid, config);
      // "In use" would leave the image to a QEMU.
      Volume grown = node.storages().grow(now.id(), wanted, false);
      node.store().write(vmid, DiskContext.renamed(config, now.id(), grown));
      try {
        maintenance.fill(vmid, mount, progress);
      } catch (IOException failed) {
        throw new IOException(
            "'%s' has grown to %s, but its file system has not: %s. To retry, run 'pct resize %s %s %s'%s"
                .formatted(
                    now.id(),
                    grown.size(),
                    failed.getMessage(),
                    vmid,
                    key,
                    grown.size(),
                    live.isPresent() ? " after a shutdown" : ""),
            failed);
      }
      progress.line(key + ": resized '" + now.id() + "' to " + grown.size());
    }
  }

  private static void requireGrowable(String key, Volume now, DiskSize wanted) {
    if (now.id().isBase()) {
      throw new Refused("cannot resize '" + now.id() + "': a template's base volume is read-only");
    }
    if (now.id().isSubvolume() && now.size().bytes() == 0) {
      throw new InvalidInput(
          "cannot resize " + key + ": it is limited only by its storage's space");
    }
    if (wanted.compareTo(now.size()) < 0) {
      throw new InvalidInput(
          "%s has size %s, and volumes cannot be shrunk: specify a larger size, or +SIZE"
              .formatted(key, now.size()));
    }
  }

  /**
   * Moves a volume of a stopped container, or an {@code unusedN}, to another storage.
   *
   * @param delete whether to free the old volume; otherwise it is kept as unused
   * @param bytesPerSecond 0 for no limit
   */
  public void move(
      VmId vmid,
      String key,
      StorageId target,
      boolean delete,
      Optional<String> digest,
      long bytesPerSecond,
      Progress progress)
      throws IOException, InterruptedException {
    new VolumeMove(node, newVolumes)
        .move(vmid, key, target, delete, digest, bytesPerSecond, progress);
  }

  /** As {@link ContainerReassignment#give}. */
  public void reassign(Reassignment.DriveSlot from, Reassignment.DriveSlot to, Progress progress)
      throws IOException, InterruptedException {
    reassignment.give(from, to, progress);
  }

  /**
   * Checks the file system of a stopped container's volume.
   *
   * @param force also if it is marked as clean
   */
  public void fsck(VmId vmid, String key, boolean force, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      MountPoint mount = DiskContext.mountPoint(vmid, node.unlocked(vmid, Optional.empty()), key);
      node.requireStopped(vmid, "check " + key);
      node.requireOwned(vmid, "check " + key);
      node.mounts().requireReleased(vmid);
      maintenance.check(vmid, mount, force, progress);
    }
  }

  /** Discards unused blocks. Directories, read-only volumes and paths of the host are skipped. */
  public void fstrim(VmId vmid, boolean onlyRoot, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.unlocked(vmid, Optional.empty());
      node.requireOwned(vmid, "trim the volumes");
      for (MountPoint mount : config.mountPoints()) {
        if (onlyRoot && !mount.isRoot()) {
          continue;
        }
        if (mount.readOnly()
            || mount.volume().filter(id -> !id.isSubvolume() && !id.isBase()).isEmpty()) {
          progress.line(mount.path() + ": skipped, since it is not a writable image");
        } else {
          progress.line(maintenance.trim(vmid, mount, progress));
        }
      }
    }
  }

  /** The space of each mount point. A stopped container's volumes are mounted read-only for it. */
  public List<Usage> df(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.store().require(vmid);
      ConfigLock.requireUnlocked(vmid, config, node.mounts().isMounted(vmid));
      if (!node.mounts().isMounted(vmid)) {
        node.requireOwned(vmid, "mount the volumes"); // which replays a dirty journal
      }
      List<Usage> all = new ArrayList<>();
      for (MountPoint mount : config.mountPoints()) {
        VolumeMaintenance.Usage space = maintenance.usage(vmid, mount);
        all.add(new Usage(mount, space.size(), space.used(), space.available()));
      }
      return all;
    }
  }

  /**
   * Mounts a stopped container's tree on the host, and locks it until {@link #unmount}.
   *
   * @return the root directory
   */
  public Path mount(VmId vmid, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.unlocked(vmid, Optional.empty());
      node.requireStopped(vmid, "mount its volumes");
      node.store().write(vmid, config.with(LOCK, MOUNTED));
      try {
        node.mounts().mountRoot(vmid, config, Optional.empty(), progress);
      } catch (IOException | InterruptedException | RuntimeException failed) {
        if (!node.mounts().isMounted(vmid)) {
          node.store().writeWithRetry(vmid, config);
        }
        throw failed;
      }
      return node.processes().paths().rootfs(vmid);
    }
  }

  /** Releases a stopped container's tree, and then removes the lock of {@link #mount}. */
  public void unmount(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      node.requireStopped(vmid, "unmount its volumes");
      node.mounts().releaseAbandoned(vmid);
      boolean mounted = node.mounts().isMounted(vmid);
      node.mounts().release(vmid);
      // Its configuration may have moved to another node while it was mounted here.
      Optional<ContainerConfig> config =
          mounted ? node.store().read(vmid) : Optional.of(node.store().require(vmid));
      if (config.flatMap(one -> one.get(LOCK)).equals(Optional.of(MOUNTED))) {
        node.store().write(vmid, config.orElseThrow().without(LOCK));
      }
    }
  }

  /**
   * Adds unreferenced volumes as unused, and updates the sizes.
   *
   * @param vmid empty for all containers of this node
   */
  public void rescan(Optional<VmId> vmid, boolean dryRun, Progress progress)
      throws IOException, InterruptedException {
    if (vmid.isPresent()) {
      new VolumeRescan(node).one(vmid.get(), dryRun, progress);
    } else {
      new VolumeRescan(node).all(dryRun, progress);
    }
  }
}
