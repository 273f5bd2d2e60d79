package org.quorate.migration.wiring;

import org.quorate.container.driver.RunWiring;
import org.quorate.container.files.ContainerPaths;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.migration.arrival.VolumeReceiver;
import org.quorate.migration.container.ContainerReceiver;
import org.quorate.migration.container.MigrationContext;
import org.quorate.migration.disks.VmReceiver;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.replication.container.ContainerSync;
import org.quorate.migration.replication.container.SyncViews;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.files.SourceTokens;
import org.quorate.migration.replication.loss.LostDisks;
import org.quorate.migration.replication.replica.ArrivingReplicas;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.migration.replication.source.ReplicaCleanup;
import org.quorate.migration.replication.source.ReplicaHandOver;
import org.quorate.migration.replication.source.ReplicaSource;
import org.quorate.migration.replication.source.Replication;
import org.quorate.migration.replication.source.VmDisks;
import org.quorate.vm.driver.RuntimeWiring;
import org.quorate.vm.driver.VmWiring;
import org.quorate.vm.driver.VolumeWiring;
import org.quorate.vm.volume.ReceivedDisks;

/**
 * Builds replication, and the receivers of migrating volumes. They come before the start of a
 * guest, which asks them.
 */
public final class ReplicasWiring {
  public final ReplicaSource.Factory replicaSourceFactory;
  public final ReplicaHandOver.Factory replicaHandOverFactory;
  public final ReplicaCleanup replicaCleanup;
  public final Replication replication;
  public final SyncViews syncViews;

  public final ClusterPeers cluster;
  public final LocalReplicas replicas;
  public final SourceTokens sourceTokens;
  public final VmReceiver vmReceiver;
  public final ContainerReceiver containerReceiver;

  /**
   * @param replicas the same that the node's guests were given
   */
  public ReplicasWiring(
      VolumeWiring volumes, RunWiring containers, LocalReplicas replicas, ClusterPeers cluster) {
    this.cluster = cluster;
    this.replicas = replicas;
    RuntimeWiring runtime = volumes.runtime;
    sourceTokens =
        new SourceTokens(runtime.storages, runtime.settings.node(), runtime.journal, runtime.locks);
    vmReceiver =
        new VmReceiver(
            new VolumeReceiver.Node<>(
                runtime.settings.node(),
                runtime.store,
                runtime.storages,
                cluster,
                runtime.journal,
                runtime.locks),
            runtime.processes,
            runtime.migrationRecords,
            volumes.diskCopy,
            new ReceivedDisks(runtime.settings, runtime.storages),
            new CurrentDisks(runtime.settings, runtime.storages));
    runtime.storages.reservations().include(new ArrivingReplicas(replicas));
    containerReceiver =
        new ContainerReceiver(
            new MigrationContext(
                runtime.settings.node(),
                containers.store,
                containers.volumes,
                cluster,
                runtime.journal,
                runtime.locks,
                containers.locker,
                replicas));

    ReplicatedGuests guests = new ReplicatedGuests(runtime.store);
    syncViews =
        new SyncViews(
            runtime.storages,
            runtime.journal,
            runtime.locks,
            new ContainerMounts(ContainerPaths.of(runtime.settings), runtime.storages),
            ContainerPaths.of(runtime.settings),
            SyncViews.FREEZE_LIMIT);
    VmDisks.Factory vmDisksFactory =
        new VmDisks.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            replicas,
            runtime.processes,
            runtime.guestFreeze,
            volumes.views);
    replicaSourceFactory =
        new ReplicaSource.Factory(
            runtime.settings,
            guests,
            runtime.storages,
            replicas,
            runtime.lockWaiters,
            sourceTokens,
            new LostDisks(runtime.settings, guests, runtime.storages, cluster::isRemoved),
            vmDisksFactory,
            new ContainerSync.Factory(cluster, syncViews));
    replicaHandOverFactory =
        new ReplicaHandOver.Factory(
            runtime.settings, guests, replicas, replicaSourceFactory, vmDisksFactory);
    replicaCleanup =
        new ReplicaCleanup(
            runtime.settings,
            guests,
            runtime.storages,
            runtime.locker,
            cluster,
            replicaSourceFactory);
    replication =
        new Replication(
            runtime.settings,
            guests,
            runtime.storages,
            runtime.locks,
            runtime.locker,
            replicas,
            replicaCleanup,
            replicaSourceFactory,
            cluster);
  }

  /**
   * @param beforeStart what live restores add to a start
   */
  public VmWiring.Ports vmPorts(GuestLocker.Takeover beforeStart) {
    return new VmWiring.Ports(
        vmReceiver::requireVolumes, beforeStart, replicaCleanup::afterDestroy);
  }
}
