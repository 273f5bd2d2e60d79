package org.quorate.guest.lxc.driver;

import org.quorate.guest.lxc.disks.ContainerDisks;
import org.quorate.guest.lxc.disks.ContainerReassignment;
import org.quorate.guest.lxc.files.ContainerPaths;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.lifecycle.ContainerStart;
import org.quorate.guest.lxc.migration.ContainerReceiver;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;

/**
 * Builds the operations on this node's containers, one capability after another. Only this package
 * and tests read the fields; an operation takes the few objects that it needs.
 */
public final class ContainerWiring {
  public final SharedWithVms node;
  public final ContainerStore store;
  public final ContainerPaths paths;

  public final ContainerMounts mounts;
  public final ContainerVolumes volumes;
  public final RunWiring run;
  public final EditWiring edit;
  public final ContainerReassignment reassignment;
  public final ContainerDisks disks;
  public final CopyWiring copies;

  public final ContainerStart start;
  public final MoveWiring move;

  public ContainerWiring(SharedWithVms node, ContainerStore store) {
    this.node = node;
    this.store = store;
    paths = ContainerPaths.of(node.settings());

    mounts = new ContainerMounts(paths, node.storages());
    volumes = new ContainerVolumes(node.storages(), mounts);
    run = new RunWiring(node, store, mounts);

    edit = new EditWiring(node, store, run, mounts, volumes);
    copies = new CopyWiring(node, store, run, mounts, volumes, edit.containers);

    reassignment = new ContainerReassignment(edit.containers);
    disks = new ContainerDisks(edit.containers, reassignment, volumes, run.ownership);
    ContainerReceiver receiver = MoveWiring.receiver(node, run, store, volumes);
    start = run.start(edit.changes::applyPending, receiver::requireVolumes);
    move = new MoveWiring(node, run, receiver, start);
  }
}
