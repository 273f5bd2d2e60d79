package org.quorate.guest.lxc.snapshot;

import static org.quorate.guest.ConfigLock.ROLLBACK;
import static org.quorate.guest.ConfigLock.SNAPSHOT_STATE;
import static org.quorate.guest.lxc.snapshot.SnapshotSections.DELETE;
import static org.quorate.guest.lxc.snapshot.SnapshotSections.PREPARE;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerStop;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.guest.snapshot.DiskRollback;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeChains;

/**
 * Snapshots of a container's volumes and configuration; bind mounts and devices are left out. While
 * one is created, rolled back to or deleted, the configuration is locked and the snapshot's section
 * has a {@code snapstate}, so that an interrupted operation can be detected.
 */
public record ContainerSnapshots(
    ContainerStore store,
    GuestLocker locker,
    Journal journal,
    SnapshotVolumes volumes,
    ContainerStop stop,
    ContainerMounts mounts,
    ContainerVolumes fileSystems) {
  /**
   * The subject is the container's ID. The state is in the configuration; the phases are its
   * snapstate.
   */
  public static final OperationKind KIND =
      OperationKind.persistent("container-snapshot", PREPARE, ROLLBACK, DELETE)
          .retriedEvery(Duration.ofSeconds(10));

  private static final String LOCK = "lock";

  /** The configuration's lock in each phase. */
  private static final Map<String, String> LOCKS =
      Map.of(PREPARE, "snapshot", ROLLBACK, ROLLBACK, DELETE, "snapshot-delete");

  /** Whether all volumes of the container can have snapshots. */
  public boolean areSupported(VmId vmid) throws IOException {
    try {
      return volumes.obstacle(store.require(vmid).mountedVolumes()).isEmpty();
    } catch (Refused | InvalidInput why) {
      return false;
    }
  }

  /** Takes a snapshot. A running container is frozen meanwhile; its memory is not saved. */
  public void take(VmId vmid, String name, String description, Progress progress)
      throws IOException, InterruptedException {
    Snapshots.requireValidName(name);
    if (name.equals(SnapshotSections.BACKUP)) {
      throw new InvalidInput(
          "the snapshot name '" + name + "' is reserved for backups: use another name");
    }
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      if (config.snapshot(name).isPresent()) {
        throw new Refused("CT " + vmid + " already has a snapshot '" + name + "': delete it first");
      }
      SortedMap<String, VolumeId> all = config.mountedVolumes();
      Optional<String> obstacle = volumes.obstacle(all);
      if (obstacle.isPresent()) {
        throw new Refused("cannot take a snapshot of CT " + vmid + ": " + obstacle.get());
      }
      config.mountPoints().stream()
          .filter(mount -> mount.hostPath().isPresent())
          .forEach(
              mount -> progress.line(mount.key() + " is not a storage volume and is left out"));
      ContainerConfig begun = SnapshotSections.prepared(config, name, description);
      ContainerConfig result = config;
      try (TrackedOperation tracked = track(vmid, PREPARE)) {
        try {
          store.write(vmid, begun.with(LOCK, "snapshot"));
          volumes.takeAll(vmid, all.values(), name);
          result =
              begun.withoutSnapshotOption(name, SNAPSHOT_STATE).with(SnapshotSections.PARENT, name);
        } finally {
          store.writeWithRetry(vmid, result);
        }
      }
      progress.line(
          "created snapshot '%s' of %d %s"
              .formatted(name, all.size(), all.size() == 1 ? "volume" : "volumes"));
    }
  }

  private TrackedOperation track(VmId vmid, String phase) {
    return journal.track(KIND.of(vmid.toString()).inPhase(phase));
  }

  /** The options of a snapshot; refused if there is none of that name. */
  public static SortedMap<String, String> snapshot(VmId vmid, ContainerConfig config, String name) {
    return SnapshotSections.require(vmid, config, name).values();
  }

  /** Changes a snapshot's description. */
  public void describe(VmId vmid, String name, String description)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      var exists = SnapshotSections.require(vmid, config, name);
      store.write(vmid, config.withSnapshotDescription(name, description));
    }
  }

  /** Rolls back volumes and configuration; a running container is stopped first. */
  public void rollback(VmId vmid, String name, Progress progress)
      throws IOException, InterruptedException {
    rollback(vmid, name, (_, _) -> {}, progress);
  }

  /**
   * As {@link #rollback(VmId, String, Progress)}.
   *
   * @param rights gets the configuration and the snapshot's under the lock, and throws to refuse
   */
  public void rollback(
      VmId vmid,
      String name,
      BiConsumer<ContainerConfig, ContainerConfig> rights,
      Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig config = store.require(vmid);
      if (!isRollingBack(config, name) || !config.get(LOCK).orElse(ROLLBACK).equals(ROLLBACK)) {
        ConfigLock.requireUnlocked(vmid, config, false);
        var complete = SnapshotSections.requireComplete(vmid, config, name);
      }
      rights.accept(config, SnapshotSections.require(vmid, config, name));
      try (TrackedOperation tracked = track(vmid, ROLLBACK)) {
        applyRollback(vmid, config, name, progress);
      }
    }
  }

  private static boolean isRollingBack(ContainerConfig config, String name) {
    return ConfigLock.unfinishedRollback(config).filter(name::equals).isPresent();
  }

  /** The configuration stays locked for as long as the volumes may be a mix of two states. */
  private void applyRollback(VmId vmid, ContainerConfig found, String name, Progress progress)
      throws IOException, InterruptedException {
    ContainerConfig config = found.without(LOCK).withoutSnapshotOption(name, SNAPSHOT_STATE);
    SortedMap<String, VolumeId> back = SnapshotVolumes.in(snapshot(vmid, config, name));
    volumes.requireRollback(vmid, back, name);
    ContainerConfig changed = SnapshotSections.rolledBack(vmid, config, name);
    stop.stop(vmid, progress);
    mounts.requireReleased(vmid);
    DiskRollback rollback =
        new DiskRollback(volumes, back.values(), name, isRollingBack(found, name));
    rollback.prepare();
    store.write(
        vmid, config.with(LOCK, ROLLBACK).withSnapshotOption(name, SNAPSHOT_STATE, ROLLBACK));
    boolean done = false;
    try {
      rollback.run(progress);
      done = true;
      clearMarks(back.values(), progress);
    } catch (IOException failed) {
      throw rollback.isMixed()
          ? new IOException(
              failed.getMessage()
                  + "; "
                  + ConfigLock.rollbackMessage(GuestType.CONTAINER, vmid, name),
              failed)
          : failed;
    } finally {
      if (!rollback.isMixed()) {
        store.writeWithRetry(vmid, done ? changed : config);
      }
    }
    progress.line("rolled back CT " + vmid + " to snapshot '" + name + "'");
  }

  /** A snapshot of a mounted file system has its multi-mount protection mark. */
  private void clearMarks(Collection<VolumeId> rolledBack, Progress progress) {
    for (VolumeId volume : rolledBack) {
      try {
        Uninterruptible.run(() -> fileSystems.clearCopiedMark(volume));
      } catch (IOException | InvalidInput stays) {
        progress.warn(
            "the next start waits for the multi-mount protection of '"
                + volume
                + "': "
                + stays.getMessage());
      }
    }
  }

  /**
   * Deletes a snapshot.
   *
   * @param force even if it cannot be deleted from a volume
   */
  public void delete(VmId vmid, String name, boolean force, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig config = store.require(vmid);
      if (force && config.get(LOCK).isEmpty() && isRollingBack(config, name)) {
        progress.warn(
            "the rollback was abandoned, and the volumes may be a mix of two states. The safety snapshot '"
                + DiskRollback.SAFETY
                + "' is kept until the next rollback");
      } else {
        ConfigLock.requireUnlocked(vmid, config, false);
      }
      SortedMap<String, String> values = snapshot(vmid, config, name);
      boolean forced = force || Snapshots.LOST.equals(values.get(SNAPSHOT_STATE));
      if (!forced) {
        for (VolumeId volume : SnapshotVolumes.in(values).values()) {
          new VolumeChains(volumes.storages())
              .require(VolumeChains.Operation.DELETE_SNAPSHOT, volume);
        }
      }
      try (TrackedOperation tracked = track(vmid, DELETE)) {
        remove(vmid, config, name, forced, progress);
      }
    }
  }

  private void remove(
      VmId vmid, ContainerConfig config, String name, boolean force, Progress progress)
      throws IOException {
    ContainerConfig without = SnapshotSections.without(vmid, config, name);
    ContainerConfig result = config.withSnapshotOption(name, SNAPSHOT_STATE, DELETE);
    store.write(vmid, result.with(LOCK, "snapshot-delete"));
    try {
      for (VolumeId volume : SnapshotVolumes.in(snapshot(vmid, config, name)).values()) {
        try {
          volumes.delete(volume, name);
        } catch (IOException | Refused | InvalidInput resists) {
          if (!force) {
            throw resists;
          }
          progress.warn(String.valueOf(resists.getMessage()));
        }
      }
      result = without;
    } finally {
      store.writeWithRetry(vmid, result);
    }
    progress.line("deleted snapshot '" + name + "'");
  }

  /** The operation that has left this configuration locked, if it is one of these. */
  public static Optional<Operation> detect(VmId vmid, ContainerConfig config) {
    return interrupted(config)
        .map(name -> KIND.of(vmid.toString()).inPhase(SnapshotSections.state(config, name)));
  }

  /** The last section whose state fits the lock: older ones may be remains of other operations. */
  private static Optional<String> interrupted(ContainerConfig config) {
    return config
        .get(LOCK)
        .flatMap(
            lock ->
                config.snapshots().reversed().stream()
                    .filter(name -> lock.equals(LOCKS.get(SnapshotSections.state(config, name))))
                    .findFirst());
  }

  /**
   * Deletes an incomplete snapshot, or completes a rollback or a deletion. Call with quorum and the
   * container's lock.
   */
  public void recover(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException, InterruptedException {
    Optional<String> name = interrupted(config);
    if (name.isEmpty()) {
      return;
    }
    if (isRollingBack(config, name.get())) {
      applyRollback(vmid, config, name.get(), progress);
    } else {
      remove(vmid, config.without(LOCK), name.get(), false, progress);
    }
  }
}
