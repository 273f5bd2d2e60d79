package org.quorate.guest;

import java.util.Optional;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.usage.UnfinishedVolumes;
import org.quorate.tree.remote.GuestCopies;
import org.quorate.tree.remote.RemoteReplicas;

/** The {@code lock} option of a configuration, which outlives the operation that set it. */
public final class ConfigLock {
  public static final String BACKUP = "backup";

  /** A guest whose destruction has begun. The journal completes it, unless the lock is removed. */
  public static final String DESTROYED = "destroyed";

  public static final String MIGRATE = "migrate";

  /** The source that a migration to another cluster has kept. Only an administrator removes it. */
  public static final String MIGRATED = GuestCopies.MIGRATED_LOCK;

  /**
   * A guest whose disks receive another cluster's recovery points. No recovery removes it, only an
   * activation.
   */
  public static final String REPLICA = GuestCopies.REPLICA_LOCK;

  public static final String SWITCHOVER = RemoteReplicas.SWITCHOVER_LOCK;

  public static final String SUSPENDED = "suspended";

  /** Both the lock and the {@link #SNAPSHOT_STATE} of a rollback. */
  public static final String ROLLBACK = "rollback";

  /** The option of a snapshot that names the operation in progress on it. */
  public static final String SNAPSHOT_STATE = "snapstate";

  private ConfigLock() {}

  /**
   * Refuses when an operation has locked the configuration. Nothing overrides the refusal during a
   * live restore.
   */
  public static void requireUnlocked(VmId vmid, GuestConfig config, boolean ignoreLock) {
    requireRestored(vmid, config);
    requireNoLock(vmid, config, ignoreLock);
  }

  /** Whether a live restore has yet to complete the guest's disks. */
  public static boolean isRestoring(GuestConfig config) {
    return config.get(UnfinishedVolumes.OPTION).isPresent();
  }

  /** The lock that the guest's status shows. */
  public static Optional<String> shown(GuestConfig config) {
    return config
        .get("lock")
        .or(() -> Optional.of("live-restore").filter(_ -> isRestoring(config)));
  }

  public static void requireRestored(VmId vmid, GuestConfig config) {
    if (isRestoring(config)) {
      throw new Refused(
          Message.of(
              "live-restore.locked",
              "VM {vmid} is locked (live-restore): its disks are incomplete. Wait until the restore has finished, see 'qm live-restore status {vmid}'",
              vmid));
    }
  }

  /**
   * As {@link #requireUnlocked}, for an operation that neither copies nor changes disks, and is
   * thus allowed during a live restore.
   */
  public static void requireNoLock(VmId vmid, GuestConfig config, boolean ignoreLock) {
    if (!ignoreLock && LockOwners.task(vmid, ROLLBACK).isEmpty()) {
      requireNoUnfinishedRollback(vmid, config);
    }
    config
        .get("lock")
        .filter(lock -> !ignoreLock)
        .ifPresent(lock -> {
          throw new Refused(message(config.type(), vmid, lock));
        });
  }

  /** Names the task that has the lock; only a lock without one may be removed by hand. */
  public static Message message(GuestType type, VmId vmid, String lock) {
    return LockOwners.describe(vmid, lock)
        .map(owner ->
            Message.of(
                "guest.lock.by-task",
                "{guest} is locked ({lock}) by {owner}: wait until it has finished",
                type.label(vmid),
                lock,
                owner))
        .orElseGet(() -> withoutTask(type, vmid, lock));
  }

  private static Message withoutTask(GuestType type, VmId vmid, String lock) {
    Message remedy =
        switch (lock) {
          case SUSPENDED ->
              Message.of(
                  "guest.lock.suspended",
                  "start it, or discard its saved state with '{command}'",
                  type.command("unlock", vmid));
          case MIGRATED -> keptSourceRemedy(type, vmid);
          case REPLICA ->
              Message.of(
                  "guest.lock.replica",
                  "its disks receive recovery points from another cluster, and may hold a part of one. Do not unlock it: bring it back with 'quorate recovery failback' there, or 'quorate recovery failover' here");
          case SWITCHOVER ->
              Message.of(
                  "guest.lock.switchover",
                  "its disks must stay as they were handed over to another cluster, see 'quorate remote guests'. To destroy it, or if this cluster owns it and no recovery plan is running, unlock it with '{command}'",
                  type.command("unlock", vmid));
          case "mounted" ->
              Message.of(
                  "guest.lock.mounted",
                  "unmount it with '{command}'",
                  type.command("unmount", vmid));
          default ->
              Message.of(
                  "guest.lock.stale",
                  "no task holds the lock. Unless 'quorate operations' lists a recovery of the guest, unlock it with '{command}'",
                  type.command("unlock", vmid));
        };
    return Message.of(
        "guest.lock.without-task",
        "{guest} is locked ({lock}): {remedy}",
        type.label(vmid),
        lock,
        remedy);
  }

  /** What to do with a guest that has the lock {@link #MIGRATED}. */
  public static Message keptSourceRemedy(GuestType type, VmId vmid) {
    return Message.of(
        "guest.lock.migrated",
        "it was migrated to another cluster, and has the same MAC addresses as the guest there. Run '{unlock}', then remove it with '{destroy}', or change its addresses to reuse it",
        type.command("unlock", vmid),
        type.command("destroy", vmid));
  }

  /** Whether the configuration has a migration's lock. */
  public static boolean isMigrating(GuestConfig config) {
    return config.get("lock").filter(MIGRATE::equals).isPresent();
  }

  /** Whether it has the lock {@link #MIGRATED}, which no start skips. */
  public static boolean isKeptSource(GuestConfig config) {
    return config.get("lock").filter(MIGRATED::equals).isPresent();
  }

  /** Whether a recovery plan hands the stopped guest over, or has done so. */
  public static boolean isSwitchingOver(GuestConfig config) {
    return config.get("lock").filter(SWITCHOVER::equals).isPresent();
  }

  /** Whether the guest's next start resumes it from saved memory. */
  public static boolean isHibernated(GuestConfig config) {
    return config.get("lock").filter(SUSPENDED::equals).isPresent()
        && config.get("vmstate").isPresent();
  }

  /** The snapshot to which a rollback began and did not end, with or without the lock. */
  public static Optional<String> unfinishedRollback(GuestConfig config) {
    return config.snapshots().stream()
        .filter(name -> ROLLBACK.equals(config.snapshot(name).orElseThrow().get(SNAPSHOT_STATE)))
        .findFirst();
  }

  /** Refuses a guest whose disks may be a mix of two states. */
  public static void requireNoUnfinishedRollback(VmId vmid, GuestConfig config) {
    Optional<String> name = unfinishedRollback(config);
    if (name.isPresent()) {
      throw new Refused(rollbackMessage(config.type(), vmid, name.get()));
    }
  }

  /** The message for a rollback that did not finish. */
  public static Message rollbackMessage(GuestType type, VmId vmid, String name) {
    return Message.of(
        "guest.lock.rollback",
        "{guest} is locked (rollback): the rollback to snapshot '{name}' did not finish, and its disks may be a mix of two states. Finish it with '{command} {name}'",
        type.label(vmid),
        name,
        type.command("rollback", vmid));
  }

  /** Whether a backup has locked the configuration. */
  public static boolean isBackingUp(GuestConfig config) {
    return config.get("lock").filter(BACKUP::equals).isPresent();
  }
}
