package org.quorate.migration.wiring;

import java.io.IOException;
import java.util.List;
import org.quorate.container.driver.ContainerWiring;
import org.quorate.container.driver.RunWiring;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.migration.check.LiveTargetCheck;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.migration.container.ContainerDepartures;
import org.quorate.migration.container.ContainerMigration;
import org.quorate.migration.container.ContainerMigrationConditions;
import org.quorate.migration.container.MigrationContext;
import org.quorate.migration.departure.SourceNode;
import org.quorate.migration.disks.SourceDiskCleanup;
import org.quorate.migration.disks.VmReceiver;
import org.quorate.migration.disks.VolumeLookup;
import org.quorate.migration.live.IncomingQemu;
import org.quorate.migration.live.LiveMigration;
import org.quorate.migration.live.MigrationRecovery;
import org.quorate.migration.live.MigrationSource;
import org.quorate.migration.live.MigrationTarget;
import org.quorate.migration.live.OrphanedMigrationDisks;
import org.quorate.migration.live.OutgoingDisks;
import org.quorate.migration.live.TargetPreparation;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.offline.OfflineMigration;
import org.quorate.migration.offline.VmDepartures;
import org.quorate.migration.replication.container.SyncViews;
import org.quorate.migration.replication.files.SourceTokens;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.migration.run.Migrator;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.driver.ConfigurationWiring;
import org.quorate.vm.driver.LifecycleWiring;
import org.quorate.vm.driver.RuntimeWiring;
import org.quorate.vm.driver.VmWiring;
import org.quorate.vm.driver.VolumeWiring;
import org.quorate.vm.recovery.VmRecovery;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.volume.OpenVolumes;

/** Builds the migration of VMs and containers, for both the source and the target. */
public final class MigrationWiring implements VmRecovery.Part {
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
  public final Migrator migrator;
  public final ContainerMigration containerMigration;
  public final ContainerDepartures containerDepartures;
  public final ReplicasWiring replicating;

  private final RuntimeWiring runtime;
  private final MigrationRecovery recovery;

  /**
   * @param connections lets live migrations copy the state of the VMs' connections
   */
  public MigrationWiring(
      VmWiring vms,
      ContainerWiring containers,
      ReplicasWiring replicating,
      GuestConnections connections) {
    this.replicating = replicating;
    runtime = vms.runtime;
    VolumeWiring volumes = vms.volumes;
    ConfigurationWiring configuration = vms.configuration;
    LifecycleWiring lifecycle = vms.lifecycle;
    ClusterPeers cluster = replicating.cluster;
    LocalReplicas replicas = replicating.replicas;
    MigrationDiskRecords diskRecords = new MigrationDiskRecords(runtime.journal);
    migrationPreconditions =
        new MigrationPreconditions(
            runtime.settings,
            runtime.store,
            runtime.storages,
            volumes.cdImages,
            cluster,
            new LiveTargetCheck(
                runtime.settings,
                runtime.store,
                runtime.processes,
                volumes.cdImages,
                configuration.launchPlanner,
                cluster),
            runtime.taps.filter());
    sourceDiskCleanup = new SourceDiskCleanup(runtime.store, runtime.storages, diskRecords);
    volumeLookup = new VolumeLookup(runtime.settings, runtime.store, runtime.storages, diskRecords);
    incomingQemu =
        new IncomingQemu(
            runtime.store,
            replicas,
            runtime.locker,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            runtime.journal,
            replicating.vmReceiver,
            runtime.exitWatcher::expect);
    migrationTarget =
        new MigrationTarget(
            runtime.store,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            cluster,
            replicating.vmReceiver,
            incomingQemu);
    orphanedMigrationDisks =
        new OrphanedMigrationDisks(
            runtime.settings,
            runtime.store,
            runtime.locks,
            runtime.processes,
            diskRecords,
            runtime.migrationRecords,
            sourceDiskCleanup,
            cluster);
    targetPreparation =
        new TargetPreparation(
            runtime.settings,
            runtime.store,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            configuration.cloudInit,
            lifecycle.guestStart,
            cluster,
            replicating.vmReceiver,
            incomingQemu,
            migrationTarget::expect);
    outgoingDisksFactory =
        new OutgoingDisks.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.processes,
            cluster,
            sourceDiskCleanup);
    migrationSourceFactory =
        new MigrationSource.Factory(
            runtime.settings,
            runtime.store,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            cluster,
            lifecycle.guestStop,
            outgoingDisksFactory,
            replicating.replicaHandOverFactory,
            connections);
    liveMigration =
        new LiveMigration(
            runtime.settings,
            runtime.store,
            runtime.locker,
            runtime.processes,
            new OpenVolumes(runtime.storages, runtime.processes),
            runtime.migrationRecords,
            replicating.vmReceiver,
            migrationTarget,
            targetPreparation,
            runtime.guestFreeze,
            migrationSourceFactory,
            replicating.replicaHandOverFactory,
            cluster,
            migrationPreconditions);
    SourceNode<VmConfig> source =
        new SourceNode<>(
            runtime.settings.node(),
            runtime.store,
            runtime.storages,
            cluster,
            runtime.journal,
            runtime.locks,
            runtime.locker,
            runtime.ownership,
            runtime.bootQueue,
            replicas,
            replicating.replicaHandOverFactory,
            migrationPreconditions);
    VmDepartures departures =
        new VmDepartures(
            source,
            runtime.processes,
            runtime.cleanup,
            runtime.migrationRecords,
            new CurrentDisks(runtime.settings, runtime.storages));
    offlineMigration =
        new OfflineMigration(runtime.settings, departures, runtime.processes, volumes.diskCopy);

    migrator =
        new Migrator(
            runtime.store, vms.driver, migrationPreconditions, liveMigration, offlineMigration);
    recovery =
        new MigrationRecovery(
            runtime.settings,
            runtime.locker,
            runtime.processes,
            runtime.migrationRecords,
            migrationTarget,
            incomingQemu,
            migrationSourceFactory,
            cluster,
            runtime.exitWatcher::expect);

    RunWiring run = containers.run;
    MigrationContext context = replicating.containerReceiver.context();
    var conditions =
        new ContainerMigrationConditions(
            run.store, runtime.storages, cluster, run.processes, migrationPreconditions);
    containerDepartures =
        new ContainerDepartures(
            new SourceNode<>(
                context.name(),
                run.store,
                runtime.storages,
                cluster,
                runtime.journal,
                runtime.locks,
                run.locker,
                run.ownership,
                runtime.bootQueue,
                replicas,
                replicating.replicaHandOverFactory,
                migrationPreconditions),
            run.mounts);
    containerMigration =
        new ContainerMigration(
            context, conditions, containerDepartures, run.stop, containers.start);
  }

  @Override
  public String leftovers() {
    return "replica updates";
  }

  @Override
  public List<Operation> detect() throws IOException {
    return replicating.replicas.detect();
  }

  @Override
  public void register(VmRecovery.Order order) {
    Journal journal = runtime.journal;
    VmReceiver receiver = replicating.vmReceiver;
    journal.register(
        MigrationRecords.INCOMING, (operation, log) -> recovery.recoverIncoming(operation));
    journal.register(MigrationRecords.OUTGOING, recovery::recoverOutgoing);
    journal.register(
        VmOperationKinds.MIGRATION_UNLOCK, (operation, log) -> recovery.recoverLock(operation));
    journal.register(receiver.kind(), order.afterTools(receiver::recover));
    journal.register(
        MigrationDiskRecords.SOURCE_DISKS, order.afterTools(orphanedMigrationDisks::recover));
    journal.register(DepartureRecords.VM, order.afterTools(offlineMigration.departures()::recover));
    journal.register(LocalReplicas.KIND, order.afterTools(replicating.replicas::recover));
    journal.register(SourceTokens.KIND, replicating.sourceTokens::recover);
  }

  /** Call it after {@link ContainerWiring#supervise}. */
  public void recoverContainers() {
    Journal journal = runtime.journal;
    journal.register(DepartureRecords.CONTAINER, containerDepartures::recover);
    journal.register(replicating.containerReceiver.kind(), replicating.containerReceiver::recover);
    journal.register(SyncViews.KIND, replicating.syncViews::recover);
  }
}
