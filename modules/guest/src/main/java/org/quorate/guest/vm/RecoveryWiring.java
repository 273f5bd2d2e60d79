package org.quorate.guest.vm;

import org.quorate.guest.lifecycle.HibernationRecovery;
import org.quorate.guest.lifecycle.StartRecovery;
import org.quorate.guest.migration.live.MigrationRecovery;
import org.quorate.guest.recovery.GuestRecovery;
import org.quorate.guest.recovery.OrphanedAllocations;
import org.quorate.guest.recovery.Reattach;
import org.quorate.guest.recovery.StorageRecovery;

/** Builds the recovery of interrupted operations. */
final class RecoveryWiring {
  private RecoveryWiring() {}

  static GuestRecovery build(
      RuntimeWiring runtime,
      VolumeWiring volumes,
      ConfigurationWiring configuration,
      LifecycleWiring lifecycle,
      CopyWiring copies,
      MigrationWiring migration) {
    OrphanedAllocations allocations =
        new OrphanedAllocations(
            volumes.newDisksFactory,
            runtime.locks,
            runtime.processes,
            volumes.diskMoveFactory,
            runtime.cluster);
    Reattach reattach =
        new Reattach(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.locks,
            runtime.locker,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            runtime.guestFreeze,
            lifecycle.hibernation,
            volumes.diskMoveFactory,
            runtime.exitWatcher,
            copies.backups,
            allocations);
    MigrationRecovery migrations =
        new MigrationRecovery(
            runtime.settings,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            migration.migrationTarget,
            migration.incomingQemu,
            migration.migrationSourceFactory,
            runtime.cluster,
            runtime.exitWatcher::expect);
    return new GuestRecovery(
        runtime.journal,
        runtime.settings.run(),
        reattach,
        allocations,
        volumes.reassignment,
        volumes.disks,
        copies.restores,
        copies.liveRestores,
        copies.snapshots,
        copies.clones,
        new HibernationRecovery(
            runtime.store,
            runtime.locks,
            runtime.cluster::quorate,
            runtime.processes,
            volumes.newDisksFactory,
            lifecycle.guestStop,
            lifecycle.hibernation),
        new StartRecovery(
            runtime.journal,
            runtime.locks,
            runtime.processes,
            runtime.bootQueue,
            lifecycle.guestStart,
            lifecycle.guardedStart),
        copies.backups,
        runtime.guestFreeze,
        configuration.cloudInit,
        migrations,
        volumes.receiver,
        migration.orphanedMigrationDisks,
        migration.offlineMigration.departures(),
        runtime.replicas,
        runtime.sourceTokens,
        new StorageRecovery(runtime.storages, runtime.cluster));
  }
}
