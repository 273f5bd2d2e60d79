package org.quorate.guest.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;

/**
 * One attempt to roll all disks of a stopped guest back. Each disk that can keep one gets a safety
 * snapshot first; they stay until all disks are at the snapshot, or all are as they were before.
 *
 * <p>Safety snapshots are taken and deleted in the order of the disks, so a resumed attempt can
 * tell where the last one ended: if the first disk has none, no disk is half-way, but all may be
 * rolled back already, so only a success lets the guest be unlocked. Otherwise all that exist hold
 * the state before the rollback.
 */
public final class DiskRollback {
  /** No snapshot of a guest can have this name. */
  public static final String SAFETY = "before.rollback";

  /** Its name in development builds before 0.2.0, in qcow2 files only. */
  private static final String FORMER_SAFETY = "before rollback";

  /** Replaces {@link #SAFETY} where it is unknown whether an earlier attempt has completed. */
  private static final String RETRY_SAFETY = "before.retry";

  static final List<String> SAFETY_NAMES = List.of(SAFETY, RETRY_SAFETY);

  private final StorageSnapshots snapshots;
  private final String name;
  private final boolean resumed;
  private final Consumer<List<VolumeId>> leftovers;

  /** Disks that can return to a safety snapshot. */
  private final List<VolumeId> reversible = new ArrayList<>();

  /** Disks that cannot (ZFS): they are rolled back last. */
  private final List<VolumeId> irreversible = new ArrayList<>();

  /**
   * Whether disks and configuration may be a mix; set before the first disk changes, reset when all
   * have a known state.
   */
  private boolean mixed;

  /** Cleared once an irreversible disk may have changed. */
  private boolean canReturn;

  /** The name of this attempt's safety snapshots; {@link #prepare} may change it. */
  private String safety = SAFETY;

  /**
   * @param resumed whether an earlier attempt did not end
   * @param leftovers is told of disks whose safety snapshot could not be deleted at the end
   */
  public DiskRollback(
      StorageSnapshots snapshots,
      Collection<VolumeId> disks,
      String name,
      boolean resumed,
      Consumer<List<VolumeId>> leftovers)
      throws IOException {
    this.snapshots = snapshots;
    this.name = name;
    this.resumed = resumed;
    this.leftovers = leftovers;
    for (VolumeId volume : disks) {
      (snapshots.of(volume).keepsNewer() ? reversible : irreversible).add(volume);
    }
    mixed = resumed;
    canReturn = !resumed || irreversible.isEmpty();
  }

  /** Whether the guest has to stay locked. */
  public boolean isMixed() {
    return mixed;
  }

  /** Whether a disk has the safety snapshot of an earlier attempt. The guest may still run. */
  boolean hasLeftovers() throws IOException, InterruptedException {
    for (VolumeId volume : reversible) {
      if (has(volume, SAFETY) || has(volume, RETRY_SAFETY)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Deletes what other rollbacks left. With {@link #hasLeftovers}, call it before the configuration
   * records this one.
   */
  public void prepare() throws IOException, InterruptedException {
    if (!resumed || !firstDiskHas(SAFETY)) {
      deleteSafety(reversible, SAFETY);
      if (!resumed || !firstDiskHas(RETRY_SAFETY)) {
        deleteSafety(reversible, RETRY_SAFETY);
      }
      safety = resumed ? RETRY_SAFETY : SAFETY;
    }
  }

  private boolean firstDiskHas(String snapshot) throws IOException, InterruptedException {
    return !reversible.isEmpty() && has(reversible.getFirst(), snapshot);
  }

  /**
   * Rolls the disks back. After a failure they are as they were, unless {@link #isMixed}.
   *
   * @param progress is warned of safety snapshots that stay
   */
  public void run(Progress progress) throws IOException, InterruptedException {
    takeSafety(progress);
    mixed = true;
    try {
      for (VolumeId volume : reversible) {
        snapshots.rollback(volume, name);
      }
      for (VolumeId volume : irreversible) {
        Uninterruptible.run(() -> snapshots.rollback(volume, name));
        canReturn = false;
      }
    } catch (IOException | InterruptedException | RuntimeException failed) {
      if (canReturn) {
        undo(progress);
      }
      throw failed;
    }
    mixed = false;
    cleanUp(reversible, progress);
  }

  private void takeSafety(Progress progress) throws IOException, InterruptedException {
    boolean all = false;
    try {
      for (VolumeId volume : reversible) {
        if (!has(volume, safety)) {
          snapshots.take(volume, safety);
        }
      }
      all = true;
    } finally {
      if (!all && !resumed) {
        cleanUp(reversible.reversed(), progress);
      }
    }
  }

  private void undo(Progress progress) {
    try {
      Uninterruptible.run(() -> {
        for (VolumeId volume : reversible) {
          snapshots.rollback(volume, safety);
        }
      });
    } catch (IOException | InvalidInput failed) {
      progress.warn(
          "cannot restore the disks to their previous state: " + ErrorText.describe(failed));
      return;
    }
    mixed = safety.equals(RETRY_SAFETY);
    cleanUp(reversible, progress);
  }

  /** A failure here does not change the outcome. */
  private void cleanUp(List<VolumeId> volumes, Progress progress) {
    try {
      Uninterruptible.run(() -> deleteSafety(volumes, safety));
    } catch (IOException | InvalidInput stays) {
      progress.warn("cannot delete snapshot '" + safety + "' yet: " + ErrorText.describe(stays));
      leftovers.accept(volumes);
    }
  }

  private void deleteSafety(List<VolumeId> volumes, String snapshot)
      throws IOException, InterruptedException {
    for (VolumeId volume : volumes) {
      if (has(volume, snapshot)) {
        snapshots.of(volume).delete(snapshot);
      }
      if (snapshot.equals(SAFETY) && snapshots.of(volume).inside() && has(volume, FORMER_SAFETY)) {
        snapshots.of(volume).delete(FORMER_SAFETY);
      }
    }
  }

  private boolean has(VolumeId volume, String snapshot) throws IOException, InterruptedException {
    return snapshots.of(volume).has(snapshot);
  }
}
