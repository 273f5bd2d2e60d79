package org.quorate.api.storagemodel;

import java.util.EnumSet;
import java.util.Set;

/**
 * What the test checks, in that order. A long run fails if one of them never had anything to check.
 */
enum Invariant {
  /** The model's guests exist, each on its node, unlocked, with the model's disks attached. */
  CONFIGURATION,
  /** Each attached disk reads as the model says. */
  DISK_CONTENT,
  /**
   * Exactly the running guests have a QEMU or a container, on their own node, and none is left
   * paused.
   */
  RUN_STATE,
  /**
   * A VM has the memory that belongs to its disks, and never runs while its saved memory is valid.
   */
  MEMORY,
  /** A running guest has exactly the configured disks, and each has its configured volume open. */
  OPEN_FILES,
  /** Every block node of a QEMU belongs to a device. */
  NO_LEFTOVER_NODE,
  /** No volume is named twice, under any alias. */
  NO_SHARED_VOLUME,
  /** Each unused disk keeps its content, and none shows another guest's data. */
  UNUSED_DISK_CONTENT,
  /** The next run of a job is within its schedule's period. */
  JOB_SCHEDULED,
  /** A replica whose job is OK equals one state of the same guest, not older than its last sync. */
  REPLICA_CONTENT,
  /** Where the forecast restarts a guest, all of its disks are there, from one earlier state. */
  FORECAST_RIGHT,
  /** A guest with usable replicas restarts, and from the newest one. */
  NEWEST_REPLICA,
  /** Data that only a failed node has is never overwritten without a conflict copy. */
  CONFLICT_COPY,
  /** Each volume is named by a configuration, or is a replica or a conflict copy. */
  NO_ORPHAN,
  /** The datastores have and list exactly the backups that were committed and not removed. */
  BACKUPS_LISTED,
  /** Every listed backup has the disks that its guest had, but for chunks that the test damaged. */
  BACKUP_CONTENT,
  /**
   * A backup is incremental unless its bitmap may be lost, and its sample finds no missed write.
   */
  BITMAP_RIGHT,
  /** A verification marks exactly the backups that use a damaged chunk. */
  DAMAGE_REPORTED,
  /** A collection leaves no unused chunk, not even those of an interrupted backup. */
  NO_GARBAGE,
  /** A user has access to exactly the guests that were granted, and not to their successors. */
  ACCESS,
  /**
   * Only its own guest's retention removes a backup, and leaves the last one and as many as it is
   * to keep.
   */
  BACKUPS_KEPT,
  /** A guest's users can read its backups, and none of another guest that had its VMID. */
  BACKUP_OWNER,
  /**
   * Where the HA managers run: a managed guest starts only where the master wants it, under an
   * armed watchdog unless HA is disarmed, and its HA status agrees with its node and power state.
   */
  HA_RULES,
  /** A valid command succeeds unless a fault strikes. */
  MUST_SUCCEED,
  /** A command that would damage a protected guest or a template is refused. */
  MUST_REFUSE,
  /** The test itself can go on: no call hangs, and a guest can write. */
  PROGRESS;

  static final Set<Invariant> OF_DATASTORES = Set.copyOf(EnumSet.range(BACKUPS_LISTED, NO_GARBAGE));

  static final Set<Invariant> OF_TENANTS = Set.copyOf(EnumSet.range(ACCESS, BACKUP_OWNER));

  /** A broken invariant. */
  static final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final Invariant invariant;

    Violation(Invariant invariant, String message) {
      super(invariant + ": " + message);
      this.invariant = invariant;
    }
  }
}
