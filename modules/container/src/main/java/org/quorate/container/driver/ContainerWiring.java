package org.quorate.container.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import org.quorate.container.access.ContainerCommands;
import org.quorate.container.access.ContainerInterfaces;
import org.quorate.container.clone.ContainerClones;
import org.quorate.container.clone.ContainerTemplates;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.disks.ContainerDisks;
import org.quorate.container.disks.ContainerReassignment;
import org.quorate.container.edit.OrphanedVolumes;
import org.quorate.container.files.ContainerPaths;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.lifecycle.ContainerStart;
import org.quorate.container.snapshot.ContainerFreeze;
import org.quorate.container.snapshot.ContainerSnapshots;
import org.quorate.container.snapshot.SnapshotVolumes;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.clone.GuestTemplates;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.node.SharedWiring;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the operations on this node's containers, one capability after another. Containers outlive
 * the daemon; they are found again by their cgroups.
 */
public final class ContainerWiring {
  private static final Logger log = LoggerFactory.getLogger(ContainerWiring.class);
  private static final Duration CLEANUP_PERIOD = Duration.ofSeconds(1);

  public final SharedWiring node;
  public final ContainerStore store;
  public final ContainerPaths paths;
  public final ContainerMounts mounts;
  public final ContainerVolumes volumes;
  public final RunWiring run;
  public final EditWiring edit;
  public final ContainerReassignment reassignment;
  public final ContainerDisks disks;
  public final ContainerFreeze freeze;
  public final SnapshotVolumes snapshotVolumes;
  public final ContainerSnapshots snapshots;
  public final ContainerClones clones;
  public final ContainerTemplates templates;
  public final ContainerStart start;
  public final LxcDriver driver;
  public final ContainerCommands commands;
  public final ContainerInterfaces interfaces;

  /**
   * @param copies refuses a container whose volumes a migration has not brought here
   */
  public ContainerWiring(RunWiring run, GuardedStart.CopyRule copies) {
    this.run = run;
    node = run.node;
    store = run.store;
    paths = run.paths;
    mounts = run.mounts;
    volumes = run.volumes;
    edit = new EditWiring(node, store, run, mounts, volumes);
    freeze = new ContainerFreeze(run.processes, mounts, node.journal);
    snapshotVolumes = new SnapshotVolumes(node.storages, freeze);
    snapshots = new ContainerSnapshots(edit.containers, snapshotVolumes, run.stop, volumes);
    clones = new ContainerClones(edit.containers, volumes);
    templates = new ContainerTemplates(edit.containers);
    reassignment = new ContainerReassignment(edit.containers);
    disks = new ContainerDisks(edit.containers, reassignment, volumes, run.ownership);
    start = run.start(edit.changes::applyPending, copies);
    driver = new LxcDriver(run, start, edit.removal);
    commands = new ContainerCommands(store, run.processes, run.locker.holds());
    interfaces = new ContainerInterfaces(run.processes);
  }

  /**
   * Registers the recovery of interrupted operations with the journal, and cleans up after the
   * containers that end from now on, or have ended while no daemon ran. Call it once, when /etc/pve
   * is mounted. See docs/internals/design/0016-operation-journal.md.
   */
  public void supervise(Scheduler scheduler) {
    Journal journal = node.journal;
    journal.register(OrphanedVolumes.KIND, edit.orphans::recover);
    journal.register(ReassignmentRecord.CONTAINER_KIND, reassignment::recover);
    journal.register(ContainerDisks.RESIZE, disks::recoverResize);
    journal.register(ContainerFreeze.KIND, freeze::recover);
    detect((vmid, config) ->
        GuestSnapshots.detect(ContainerSnapshots.KIND, vmid, config)
            .or(() -> GuestTemplates.detect(ContainerTemplates.KIND, vmid, config)));
    journal.register(ContainerSnapshots.KIND, snapshots::recover);
    journal.register(ContainerTemplates.KIND, templates::recover);
    scheduler.watching("container-cleanup", Duration.ZERO, CLEANUP_PERIOD, this::cleanUp);
  }

  /** Tells the journal of the interrupted operations that only a configuration shows. */
  public void detect(BiFunction<VmId, ContainerConfig, Optional<Operation>> operation) {
    try {
      store.local().forEach(vmid -> detect(vmid, operation));
    } catch (IOException unreadable) {
      log.warn(
          "cannot check the containers for interrupted operations: {}",
          ErrorText.describe(unreadable));
    }
  }

  private void detect(VmId vmid, BiFunction<VmId, ContainerConfig, Optional<Operation>> operation) {
    try {
      store
          .read(vmid)
          .flatMap(config -> operation.apply(vmid, config))
          .ifPresent(node.journal::detected);
    } catch (IOException unreadable) {
      log.warn(
          "CT {}: cannot check for an interrupted operation: {}",
          vmid,
          ErrorText.describe(unreadable));
    }
  }

  private Duration cleanUp(ChangeWatch watch) throws Exception {
    if (run.cleanup.isSettled(watch)) {
      return watch.idleDelay(CLEANUP_PERIOD);
    }
    run.exitWatcher.run();
    return CLEANUP_PERIOD;
  }

  /** Prepares the first start in the background; a storage may hang. */
  public void warmUp() {
    Thread.ofPlatform().name("container-mounts").daemon().start(mounts::prepare);
  }
}
