package org.quorate.api.daemon;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.MethodSet;
import org.quorate.api.Request;
import org.quorate.api.remote.link.PeerQuorum;
import org.quorate.api.remote.link.TunnelOffers;
import org.quorate.clusterfs.client.ClusterEvent;
import org.quorate.health.protection.OffsiteCopies;
import org.quorate.remote.PairedJobs;
import org.quorate.remote.plan.RecoveryFiles;

/** Builds the capabilities between this cluster and others, each after those that it uses. */
final class RemoteWiring {
  private final List<MethodSet> methods = new ArrayList<>();
  private final List<Runnable> schedules = new ArrayList<>();
  private final RemotePairingWiring pairing;
  private final RemoteOwnershipWiring ownership;
  private final RemoteSyncsWiring syncs;
  private final RemotePlansWiring plans;
  private final RecoveryFiles recoveryFiles;
  private final PairedJobs jobs;
  private final PeerQuorum quorum;

  /**
   * What they are built on.
   *
   * @param dispatch calls a method of any node; usable once the daemon has started
   */
  record Context(
      NodeContext node,
      AccessWiring access,
      StorageWiring storage,
      GuestWiring guest,
      ClaimGateWiring claims,
      HaWiring ha,
      Function<Request, @Nullable Object> dispatch) {}

  RemoteWiring(Context context) {
    recoveryFiles = new RecoveryFiles(context.node().tree(), context.node().lock());
    jobs = new PairedJobs(context.node().scheduler(), context.node().tree());
    quorum = new PeerQuorum(context.guest().guests().vms.runtime.ownership::isPresent);
    pairing = new RemotePairingWiring(context);
    methods.addAll(pairing.methods());
    schedules.add(pairing::schedule);
    ownership = new RemoteOwnershipWiring(context, pairing.remotes());
    methods.addAll(ownership.methods());
    schedules.add(ownership::schedule);
    RemoteStoreWiring store = new RemoteStoreWiring(context, pairing.remotes(), ownership);
    methods.addAll(store.methods());
    schedules.add(() -> store.schedule(jobs));
    syncs = new RemoteSyncsWiring(context, pairing, ownership, store);
    methods.addAll(syncs.methods());
    schedules.add(syncs::schedule);
    RemoteMigrationWiring migration = new RemoteMigrationWiring(context, pairing, ownership);
    methods.addAll(migration.methods());
    schedules.add(migration::schedule);
    plans =
        new RemotePlansWiring(
            context,
            pairing.remotes(),
            ownership.ownership(),
            syncs.syncs(),
            store.replicas(),
            pairing.tunnels());
    methods.addAll(plans.methods());
    schedules.add(() -> plans.schedule(jobs));
  }

  OffsiteCopies offsiteCopies() throws IOException {
    return OffsiteCopies.read(syncs.syncs(), ownership.ownership(), recoveryFiles);
  }

  RemotePlansWiring plans() {
    return plans;
  }

  RemoteSyncsWiring syncs() {
    return syncs;
  }

  TunnelOffers tunnels() {
    return pairing.tunnels();
  }

  void see(ClusterEvent event) {
    ownership.see(event);
    switch (event) {
      case ClusterEvent.Changed(String path, long _) -> jobs.changed(path);
      case ClusterEvent.Connected _ -> jobs.changed("");
      case ClusterEvent.Info _, ClusterEvent.Lost _ -> {}
    }
  }

  void close() {
    pairing.close();
  }

  List<MethodSet> methods() {
    return methods.stream().map(quorum::guard).toList();
  }

  void schedule() {
    schedules.forEach(Runnable::run);
  }
}
