package org.quorate.api.daemon;

import java.util.List;
import java.util.Optional;
import org.quorate.api.MethodSet;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.remote.migration.ArrivalMethods;
import org.quorate.api.remote.migration.MigratedGuestRegistry;
import org.quorate.api.remote.migration.RemoteMigrateMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.cluster.status.GuestConfigs;
import org.quorate.guest.moving.records.RemoteMigrationRecords;
import org.quorate.offsite.migration.Arrivals;
import org.quorate.offsite.migration.GuestReceiver;
import org.quorate.offsite.migration.GuestSender;
import org.quorate.offsite.migration.MigratingGuests;
import org.quorate.offsite.migration.RemoteDepartures;
import org.quorate.offsite.migration.RemoteServices;
import org.quorate.operations.journal.Journal;
import org.quorate.tree.remote.Remotes;

/** Builds both sides of the migration of guests between clusters. */
final class RemoteMigrationWiring {
  private final Journal journal;
  private final RemoteDepartures<?> vms;
  private final RemoteDepartures<?> containers;
  private final Arrivals arrivals;
  private final List<MethodSet> methods;

  RemoteMigrationWiring(
      RemoteWiring.Context context, RemotePairingWiring pairing, RemoteOwnershipWiring ownership) {
    NodeContext node = context.node();
    GuestModulesWiring guests = context.guest().guests();
    Remotes remotes = pairing.remotes();
    journal = node.journal();
    RemoteServices services =
        new RemoteServices(
            remotes,
            pairing.tunnels(),
            ownership.forMigrations(),
            ownership.admission(),
            context.guest().guests().offsite.arrivals,
            context.guest().guests().shared.taps.filter(),
            new MigratedGuestRegistry(
                context.ha().requests(),
                new GuestRegistrations(node.tree(), node.lock()),
                remotes,
                node.clock()));
    MigratingGuests<?> qemu = guests.offsite.migratingVms;
    MigratingGuests<?> lxc = guests.offsite.migratingContainers;
    Optional<GuestSender> liveSender = Optional.of(guests.offsite.liveSender);
    Optional<GuestReceiver> liveReceiver = Optional.of(guests.offsite.liveReceiver);
    vms = new RemoteDepartures<>(qemu, services, liveSender);
    containers = new RemoteDepartures<>(lxc, services, Optional.empty());
    arrivals = new Arrivals(journal, services, List.of(qemu, lxc), liveReceiver);
    BandwidthLimit bandwidth =
        new BandwidthLimit(guests.shared.storages, new GuestConfigs(node.tree())::datacenterCfg);
    methods =
        List.of(
            new RemoteMigrateMethods(vms, containers, bandwidth),
            new ArrivalMethods(arrivals, remotes));
  }

  List<MethodSet> methods() {
    return methods;
  }

  void schedule() {
    journal.register(
        RemoteMigrationRecords.OUTGOING,
        (record, log) -> (vms.handles(record) ? vms : containers).recover(record, log));
    journal.register(RemoteMigrationRecords.INCOMING, (record, _) -> arrivals.recover(record));
  }
}
