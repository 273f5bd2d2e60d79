package org.quorate.backup.container;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.snapshot.SnapshotSections;
import org.quorate.container.snapshot.SnapshotVolumes;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;

/** Removes what a backup has set up: mounts, a temporary copy, a snapshot and the lock. */
public record BackupCleanup(
    ContainerStore store,
    GuestLocker locker,
    BooleanSupplier hasQuorum,
    ContainerMounts mounts,
    SnapshotVolumes snapshots) {
  /** The subject is the container's ID. What is allocated is the directory of a temporary copy. */
  public static final OperationKind KIND =
      OperationKind.persistent("container-backup", "copying").retriedEvery(Duration.ofSeconds(20));

  /** The name of a backup's mounts. */
  static final String USE = "backup";

  /** The backup that has left this configuration locked, if there is one. */
  public static Optional<Operation> detect(VmId vmid, ContainerConfig config) {
    return config.get("lock").filter(ConfigLock.BACKUP::equals).map(_ -> KIND.of(vmid.toString()));
  }

  /** Recovers {@link #KIND}. The storage's own recovery removes the partial archive. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    if (!cleanUp(operation)) {
      return Outcome.RETRY;
    }
    progress.line("the interrupted backup of CT " + operation.subject() + " is cleaned up");
    return Outcome.DONE;
  }

  /**
   * As {@link #recover}, before a new backup. That takes over a snapshot which cannot be deleted,
   * so that backups without one remain possible.
   */
  Outcome recoverForNextBackup(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    try {
      return recover(operation, progress);
    } catch (SnapshotRemains takenOver) {
      return Outcome.DONE;
    }
  }

  /** Everything else is cleaned up. */
  private static final class SnapshotRemains extends IOException {
    private static final long serialVersionUID = 1;

    SnapshotRemains(Exception cause) {
      super("cannot delete the backup's snapshot: " + ErrorText.describe(cause), cause);
    }
  }

  /**
   * Can be repeated.
   *
   * @return false without quorum: the container may be another node's by now
   */
  boolean cleanUp(Operation operation) throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    mounts.release(vmid, USE);
    boolean quorate = hasQuorum.getAsBoolean();
    try {
      if (quorate) {
        unlock(vmid);
      }
    } finally {
      for (String directory : operation.allocated()) {
        new TemporaryCopy(Path.of(directory)).remove();
      }
    }
    return quorate;
  }

  private void unlock(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      Optional<ContainerConfig> found =
          store
              .read(vmid)
              .filter(
                  config -> config.get("lock").orElse(ConfigLock.BACKUP).equals(ConfigLock.BACKUP));
      if (found.isEmpty()) {
        return; // it was unlocked by hand, and another operation has it now
      }
      ContainerConfig unlocked = found.get().without("lock");
      try {
        unlocked = withoutSnapshot(vmid, unlocked);
      } catch (IOException | Refused | InvalidInput stays) {
        throw new SnapshotRemains(stays);
      } finally {
        if (!unlocked.text().equals(found.get().text())) {
          store.writeWithRetry(vmid, unlocked);
        }
      }
    }
  }

  /** Deletes a backup's snapshot from the volumes, and returns the configuration to write. */
  ContainerConfig withoutSnapshot(VmId vmid, ContainerConfig config) throws IOException {
    Optional<SortedMap<String, String>> snapshot = config.snapshot(SnapshotSections.BACKUP);
    if (snapshot.isEmpty()) {
      return config;
    }
    for (VolumeId volume : SnapshotVolumes.in(snapshot.get()).values()) {
      snapshots.delete(volume, SnapshotSections.BACKUP);
    }
    return SnapshotSections.without(vmid, config, SnapshotSections.BACKUP);
  }
}
