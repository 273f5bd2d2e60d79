package org.quorate.guest.lxc.driver;

import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerStart;
import org.quorate.guest.lxc.migration.ContainerMigration;
import org.quorate.guest.lxc.migration.ContainerMigrationConditions;
import org.quorate.guest.lxc.migration.Departures;
import org.quorate.guest.lxc.migration.IncomingContainers;
import org.quorate.guest.lxc.migration.MigrationContext;
import org.quorate.guest.lxc.volume.ContainerVolumes;

/** Builds both sides of the migration of containers. */
public final class MoveWiring {
  public final ContainerMigration outgoing;
  public final Departures departures;
  public final IncomingContainers incoming;

  MoveWiring(SharedWithVms node, RunWiring run, ContainerVolumes volumes, ContainerStart start) {
    ContainerStore store = start.store();
    MigrationContext context =
        new MigrationContext(
            node.settings().node(),
            store,
            volumes,
            node.cluster(),
            node.journal(),
            node.locks(),
            run.locker,
            node.moving().replicas());
    ContainerMigrationConditions conditions =
        new ContainerMigrationConditions(
            store, node.storages(), node.cluster(), run.processes, node.moving().nodes());
    outgoing =
        new ContainerMigration(
            context, conditions, run.ownership, run.stop, start, node.moving().handOvers());
    departures = new Departures(context);
    incoming = new IncomingContainers(context);
  }
}
