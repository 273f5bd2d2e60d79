package org.quorate.guest.vm;

import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.source.ReplicaCleanup;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.replication.source.ReplicaSource;
import org.quorate.guest.replication.source.Replication;

/** Builds the source side of disk replication and the failover to a replica. */
public final class ReplicationWiring {
  public final ReplicaSource.Factory replicaSourceFactory;
  public final ReplicaHandOver.Factory replicaHandOverFactory;
  public final IncompleteFailover incompleteFailover;
  public final ReplicaCleanup replicaCleanup;
  public final Replication replication;

  ReplicationWiring(RuntimeWiring runtime, VolumeWiring volumes) {
    replicaSourceFactory =
        new ReplicaSource.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.replicas,
            runtime.lockWaiters,
            runtime.processes,
            runtime.guestFreeze,
            volumes.pointInTimeDisksFactory);
    replicaHandOverFactory =
        new ReplicaHandOver.Factory(
            runtime.settings, runtime.store, runtime.replicas, replicaSourceFactory);
    incompleteFailover = new IncompleteFailover(runtime.settings, runtime.store, runtime.cleanup);
    replicaCleanup =
        new ReplicaCleanup(
            runtime.settings, runtime.store, runtime.storages, runtime.locker, runtime.cluster);
    replication =
        new Replication(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.locks,
            runtime.replicas,
            replicaCleanup,
            replicaSourceFactory,
            runtime.cluster);
  }
}
