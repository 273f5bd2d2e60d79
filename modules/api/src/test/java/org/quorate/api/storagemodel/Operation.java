package org.quorate.api.storagemodel;

import java.util.Optional;
import java.util.function.Function;

/** What a command can do, how often it is drawn, and the method that plans it. */
enum Operation {
  CREATE(Group.BASIC, 6, GuestOperations::create),
  START(Group.BASIC, 5, GuestOperations::start),
  STOP(Group.BASIC, 3, GuestOperations::stop),
  WRITE(Group.BASIC, 14, DiskOperations::write),
  DESTROY(Group.BASIC, 2, GuestOperations::destroy),
  MIGRATE(Group.BASIC, 8, GuestOperations::migrate),
  ADD_DISK(Group.BASIC, 4, DiskOperations::add),
  RESIZE(Group.OPTIONAL, 2, DiskOperations::resize),
  MOVE_DISK(Group.OPTIONAL, 4, DiskOperations::move),
  REASSIGN(Group.OPTIONAL, 60, DiskOperations::reassign),
  REMOVE_DISK(Group.OPTIONAL, 6, DiskOperations::remove),
  ATTACH_UNUSED(Group.OPTIONAL, 12, DiskOperations::attachUnused),
  FREE_UNUSED(Group.OPTIONAL, 8, DiskOperations::freeUnused),
  RESCAN(Group.OPTIONAL, 1, DiskOperations::rescan),
  PROTECT(Group.OPTIONAL, 1, GuestOperations::protect),
  TEMPLATE(Group.OPTIONAL, 1, GuestOperations::template),
  CLONE(Group.OPTIONAL, 10, CopyOperations::cloneGuest),
  SNAPSHOT(Group.OPTIONAL, 4, CopyOperations::snapshot),
  ROLLBACK(Group.BASIC, 8, CopyOperations::rollback),
  DELETE_SNAPSHOT(Group.BASIC, 3, CopyOperations::deleteSnapshot),
  BACKUP(Group.OPTIONAL, 2, CopyOperations::backup),
  DAMAGE_ARCHIVE(Group.OPTIONAL, 1, CopyOperations::damageArchive),
  RESTORE(Group.BASIC, 4, CopyOperations::restore),
  CREATE_JOB(Group.REPLICATION, 10, ReplicationOperations::createJob),
  SYNC(Group.REPLICATION, 24, ReplicationOperations::sync),
  DELETE_JOB(Group.REPLICATION, 1, ReplicationOperations::deleteJob),
  REMOVE_REPLICA(Group.OPTIONAL, 10, ReplicationOperations::removeReplica),
  FAIL_OVER(Group.REPLICATION, 6, ReplicationOperations::failOver),
  POWER_ON(Group.REPLICATION, 20, ReplicationOperations::powerOn),
  FAIL_BACK(Group.REPLICATION, 5, ReplicationOperations::failBack),
  HIBERNATE(Group.INSTRUMENTED, 3, PowerOperations::hibernate),
  RESUME(Group.INSTRUMENTED, 20, PowerOperations::resume),
  SHUT_DOWN(Group.INSTRUMENTED, 1, PowerOperations::shutDown),
  REBOOT(Group.INSTRUMENTED, 1, PowerOperations::reboot),
  BACKUP_MODE_STOP(Group.INSTRUMENTED, 2, CopyOperations::backupInModeStop),
  STORE(Group.DATASTORE, 30, DatastoreBackups::backup),
  RESTORE_STORED(Group.DATASTORE, 10, DatastoreRestores::restore),
  RESTORE_LIVE(Group.DATASTORE, 16, DatastoreRestores::restoreLive),
  REMOVE_STORED(Group.DATASTORE, 1, DatastoreOperations::remove),
  PRUNE(Group.DATASTORE, 6, DatastoreOperations::prune),
  COLLECT(Group.DATASTORE, 14, DatastoreOperations::collect),
  DAMAGE_CHUNK(Group.DATASTORE, 2, DatastoreOperations::damage),
  VERIFY(Group.DATASTORE, 12, DatastoreOperations::verify),
  COPY_OFFSITE(Group.DATASTORE, 3, DatastoreOperations::sync),
  FREE_VOLUME(Group.ADMINISTRATORS, 0, DiskOperations::freeVolume),
  GRANT(Group.ADMINISTRATORS, 0, TenantOperations::grant),
  BACKUP_AND_PRUNE(Group.ADMINISTRATORS, 0, TenantOperations::backup),
  PRUNE_SAVED(Group.ADMINISTRATORS, 0, TenantOperations::prune),
  RESTORE_SAVED(Group.ADMINISTRATORS, 0, TenantOperations::restore),
  SUSPEND(Group.SCRIPTED, 0, PowerOperations::suspend),
  REFUSED(Group.SCRIPTED, 0, Refusal::plan),
  START_HA(Group.SCRIPTED, 0, HaOperations::startManagers),
  MANAGE(Group.SCRIPTED, 0, HaOperations::manage),
  SET_ARMED(Group.SCRIPTED, 0, HaOperations::setArmed),
  SHUT_DOWN_NODE(Group.SCRIPTED, 0, HaOperations::shutDownNode);

  /** Whether every seed has the operation, only those with replication, or a random part. */
  enum Group {
    BASIC,
    REPLICATION,
    OPTIONAL,
    /** Every seed of an {@link Instrumented} test. */
    INSTRUMENTED,
    /** Every seed of a run with datastores. */
    DATASTORE,
    /** Every seed of a run with two administrators, which has weights of its own. */
    ADMINISTRATORS,
    /** No seed: only scenarios and the contract test. */
    SCRIPTED
  }

  final Group group;

  /** Higher for operations whose preconditions are seldom met. */
  final int weight;

  /** Returns empty if the command makes no sense in the present state. */
  final Function<Context, Optional<Plan>> planner;

  Operation(Group group, int weight, Function<Context, Optional<Plan>> planner) {
    this.group = group;
    this.weight = weight;
    this.planner = planner;
  }
}
