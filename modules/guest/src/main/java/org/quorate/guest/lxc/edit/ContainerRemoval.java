package org.quorate.guest.lxc.edit;

import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lifecycle.GuestRemoval;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.files.ContainerPaths;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.launch.LaunchFiles;
import org.quorate.guest.lxc.lifecycle.ContainerProcesses;
import org.quorate.guest.lxc.lifecycle.ContainerStop;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.volume.Protection;
import org.quorate.guest.volume.StrandedDisks;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Removes containers with their volumes. The sources of bind and device mounts are not touched. */
public record ContainerRemoval(
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    ContainerProcesses processes,
    ContainerStop stop,
    ContainerMounts mounts,
    StrandedDisks strandedDisks) {
  /**
   * Refuses what {@link #destroy} would refuse, without changing anything.
   *
   * @param force whether a running container is to be stopped
   */
  public void check(VmId vmid, boolean ignoreLock, boolean force) throws IOException {
    ContainerConfig config = store.require(vmid);
    ConfigLock.requireUnlocked(vmid, config, ignoreLock);
    Protection.requireOff(vmid, config, "destroy it");
    if (!force) {
      processes.requireStopped(vmid, "cannot destroy " + GuestType.CONTAINER.label(vmid));
    }
    requireNoClones(owned(vmid, config));
  }

  /**
   * Removes a container with all of its volumes; missing volumes are no error. The configuration
   * goes last, so that an interrupted removal can be repeated.
   *
   * @param unreferenced also remove the container's volumes that its configuration does not name
   * @param force stop it if it runs
   * @param first runs after all checks have passed, while the container cannot be started; if it
   *     fails, the container is unchanged
   */
  public void destroy(
      VmId vmid,
      boolean unreferenced,
      boolean ignoreLock,
      boolean force,
      GuestRemoval.BeforeRemoval first,
      Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      check(vmid, ignoreLock, force);
      ContainerConfig config = store.require(vmid);
      SortedSet<VolumeId> volumes = owned(vmid, config);
      if (unreferenced) {
        for (VolumeId found : storages.containerVolumes(vmid, any -> true)) {
          if (volumes.stream().noneMatch(found::isSameAs)) {
            volumes.add(found);
          }
        }
        requireNoClones(volumes);
      }
      first.run();
      // Without quorum the file could not be removed, so fail before anything is stopped or freed.
      store.write(vmid, config);
      if (!processes.cgroup(vmid).isEmpty()) {
        stop.stop(vmid, progress);
      }
      mounts.releaseAll(vmid);
      strandedDisks.release(vmid, volumes);
      for (VolumeId volume : volumes) {
        try {
          storages.freeWithGuest(volume, vmid);
          progress.line("freed '" + volume + "'");
        } catch (InvalidInput unusable) {
          progress.warn("cannot free '" + volume + "': " + unusable.getMessage());
        }
      }
      store.delete(vmid);
      removeHostFiles(vmid, progress);
    }
  }

  /** The container's own volumes that its configuration names, with snapshots and pending ones. */
  static SortedSet<VolumeId> owned(VmId vmid, ContainerConfig config) {
    SortedSet<VolumeId> volumes = config.volumes();
    volumes.removeIf(volume -> volume.owner().filter(vmid::equals).isEmpty());
    return volumes;
  }

  private void requireNoClones(Collection<VolumeId> volumes) throws IOException {
    for (VolumeId base : volumes.stream().filter(VolumeId::isBase).toList()) {
      List<String> clones;
      try {
        clones = storages.cloneOwners(base).stream().map(GuestType.CONTAINER::label).toList();
      } catch (InvalidInput unusable) {
        continue; // it cannot be freed either
      }
      if (!clones.isEmpty()) {
        throw new Refused(
            "'%s' is in use by linked clones (%s): destroy them first, or convert their volumes to full copies with 'pct move-volume'"
                .formatted(base, String.join(", ", clones)));
      }
    }
  }

  /** Never recursively: a directory that someone else has mounted on must keep its content. */
  private void removeHostFiles(VmId vmid, Progress progress) {
    ContainerPaths paths = processes.paths();
    try {
      LaunchFiles files = new LaunchFiles(paths, vmid);
      files.remove();
      for (Path path : List.of(files.log(), paths.rootfs(vmid), paths.directory(vmid))) {
        Files.deleteIfExists(path);
      }
    } catch (DirectoryNotEmptyException kept) {
      progress.line("'" + kept.getFile() + "' is not empty and was kept");
    } catch (IOException failed) {
      progress.line(
          "WARN: cannot remove '%s': %s".formatted(paths.directory(vmid), failed.getMessage()));
    }
  }
}
