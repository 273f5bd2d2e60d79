package org.quorate.guest.lxc.driver;

import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerStart;
import org.quorate.guest.lxc.migration.ContainerDepartures;
import org.quorate.guest.lxc.migration.ContainerMigration;
import org.quorate.guest.lxc.migration.ContainerMigrationConditions;
import org.quorate.guest.lxc.migration.ContainerReceiver;
import org.quorate.guest.lxc.migration.MigrationContext;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.guest.migration.departure.SourceNode;

/** Builds both sides of the migration of containers. */
public final class MoveWiring {
  public final ContainerMigration outgoing;
  public final ContainerDepartures departures;
  public final ContainerReceiver incoming;

  /** The target's side comes first, because each start asks it. */
  static ContainerReceiver receiver(
      SharedWithVms node, RunWiring run, ContainerStore store, ContainerVolumes volumes) {
    return new ContainerReceiver(
        new MigrationContext(
            node.settings().node(),
            store,
            volumes,
            node.cluster(),
            node.journal(),
            node.locks(),
            run.locker,
            node.moving().replicas()));
  }

  MoveWiring(SharedWithVms node, RunWiring run, ContainerReceiver incoming, ContainerStart start) {
    this.incoming = incoming;
    ContainerStore store = start.store();
    MigrationContext context = incoming.context();
    ContainerMigrationConditions conditions =
        new ContainerMigrationConditions(
            store, node.storages(), node.cluster(), run.processes, node.moving().nodes());
    SourceNode<ContainerConfig> source =
        new SourceNode<>(
            context.name(),
            store,
            node.storages(),
            node.cluster(),
            node.journal(),
            node.locks(),
            run.locker,
            run.ownership,
            run.stop.bootQueue(),
            context.replicas(),
            node.moving().handOvers(),
            conditions.nodes());
    departures = new ContainerDepartures(source, context.volumes().mounts());
    outgoing = new ContainerMigration(context, conditions, departures, run.stop, start);
  }
}
