package org.quorate.guest.vm;

import java.util.concurrent.atomic.AtomicReference;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.migration.check.ArrivalCheck;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.departure.SourceNode;
import org.quorate.guest.migration.disks.SourceDiskCleanup;
import org.quorate.guest.migration.disks.VolumeLookup;
import org.quorate.guest.migration.live.IncomingQemu;
import org.quorate.guest.migration.live.LiveMigration;
import org.quorate.guest.migration.live.MigrationSource;
import org.quorate.guest.migration.live.MigrationTarget;
import org.quorate.guest.migration.live.OrphanedMigrationDisks;
import org.quorate.guest.migration.live.OutgoingDisks;
import org.quorate.guest.migration.live.RemoteSource;
import org.quorate.guest.migration.live.RemoteTarget;
import org.quorate.guest.migration.live.TargetPreparation;
import org.quorate.guest.migration.offline.OfflineMigration;
import org.quorate.guest.migration.offline.VmDepartures;
import org.quorate.guest.remote.live.LiveReceiver;
import org.quorate.guest.remote.live.LiveSender;
import org.quorate.guest.volume.OpenVolumes;

/** Builds live and offline migration, for both the source and the target. */
public final class MigrationWiring {
  public final MigrationPreconditions migrationPreconditions;
  public final SourceDiskCleanup sourceDiskCleanup;
  public final VolumeLookup volumeLookup;
  public final IncomingQemu incomingQemu;
  public final MigrationTarget migrationTarget;
  public final OrphanedMigrationDisks orphanedMigrationDisks;
  public final TargetPreparation targetPreparation;
  public final OutgoingDisks.Factory outgoingDisksFactory;
  public final MigrationSource.Factory migrationSourceFactory;
  public final LiveMigration liveMigration;
  public final OfflineMigration offlineMigration;
  public final LiveSender liveSender;
  public final LiveReceiver liveReceiver;

  /** Replaced once, by {@link Guests#migrateWith}. */
  final AtomicReference<GuestConnections> connections =
      new AtomicReference<>(GuestConnections.NONE);

  MigrationWiring(
      RuntimeWiring runtime,
      VolumeWiring volumes,
      ConfigurationWiring configuration,
      LifecycleWiring lifecycle,
      ReplicationWiring replicating) {
    migrationPreconditions =
        new MigrationPreconditions(
            runtime.settings,
            runtime.store,
            runtime.storages,
            volumes.cdImages,
            runtime.cluster,
            new ArrivalCheck(
                runtime.settings,
                runtime.store,
                runtime.processes,
                volumes.cdImages,
                configuration.launchPlanner,
                runtime.cluster),
            runtime.taps.filter());
    sourceDiskCleanup = new SourceDiskCleanup(runtime.store, runtime.storages, runtime.diskRecords);
    volumeLookup =
        new VolumeLookup(runtime.settings, runtime.store, runtime.storages, runtime.diskRecords);
    incomingQemu =
        new IncomingQemu(
            runtime.store,
            runtime.replicas,
            runtime.locker,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            runtime.journal,
            volumes.receiver,
            runtime.exitWatcher::expect);
    migrationTarget =
        new MigrationTarget(
            runtime.store,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            runtime.cluster,
            volumes.receiver,
            incomingQemu);
    orphanedMigrationDisks =
        new OrphanedMigrationDisks(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.locks,
            runtime.processes,
            runtime.diskRecords,
            runtime.migrationRecords,
            sourceDiskCleanup,
            runtime.cluster);
    targetPreparation =
        new TargetPreparation(
            runtime.settings,
            runtime.store,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            configuration.cloudInit,
            lifecycle.guestStart,
            runtime.cluster,
            volumes.receiver,
            incomingQemu,
            migrationTarget::expect);
    outgoingDisksFactory =
        new OutgoingDisks.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.processes,
            runtime.cluster,
            sourceDiskCleanup);
    migrationSourceFactory =
        new MigrationSource.Factory(
            runtime.settings,
            runtime.store,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            runtime.cluster,
            lifecycle.guestStop,
            outgoingDisksFactory,
            replicating.replicaHandOverFactory,
            connections::get);
    liveMigration =
        new LiveMigration(
            runtime.settings,
            runtime.store,
            runtime.locker,
            runtime.processes,
            new OpenVolumes(runtime.storages, runtime.processes),
            runtime.migrationRecords,
            volumes.receiver,
            migrationTarget,
            targetPreparation,
            runtime.guestFreeze,
            migrationSourceFactory,
            replicating.replicaHandOverFactory,
            runtime.cluster,
            migrationPreconditions);
    liveSender =
        new LiveSender(
            runtime.settings.node(),
            runtime.store,
            runtime.processes,
            runtime.runFiles,
            new OpenVolumes(runtime.storages, runtime.processes),
            runtime.guestFreeze,
            migrationPreconditions,
            new RemoteSource(migrationSourceFactory, runtime.exitWatcher::expect));
    liveReceiver =
        new LiveReceiver(
            runtime.settings.node(),
            runtime.store,
            runtime.storages,
            runtime.processes,
            runtime.runFiles,
            configuration.launchPlanner,
            configuration.cloudInit,
            new RemoteTarget(runtime.migrationRecords, lifecycle.guestStart, incomingQemu));
    SourceNode<VmConfig> source =
        new SourceNode<>(
            runtime.settings.node(),
            runtime.store,
            runtime.storages,
            runtime.cluster,
            runtime.journal,
            runtime.locks,
            runtime.locker,
            runtime.ownership,
            runtime.bootQueue,
            runtime.replicas,
            replicating.replicaHandOverFactory,
            migrationPreconditions);
    VmDepartures departures =
        new VmDepartures(source, runtime.processes, runtime.cleanup, runtime.migrationRecords);
    offlineMigration =
        new OfflineMigration(runtime.settings, departures, runtime.processes, volumes.diskCopy);
  }
}
