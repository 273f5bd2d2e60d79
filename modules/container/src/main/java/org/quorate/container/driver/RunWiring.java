package org.quorate.container.driver;

import org.quorate.container.files.ContainerPaths;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.launch.ContainerNetwork;
import org.quorate.container.launch.CpuSets;
import org.quorate.container.launch.Launcher;
import org.quorate.container.lifecycle.ContainerCleanup;
import org.quorate.container.lifecycle.ContainerProcesses;
import org.quorate.container.lifecycle.ContainerStart;
import org.quorate.container.lifecycle.ContainerStartCheck;
import org.quorate.container.lifecycle.ContainerStatusReader;
import org.quorate.container.lifecycle.ContainerStop;
import org.quorate.container.lifecycle.LiveChanges;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.guest.ExitCleanup;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.HookScript;
import org.quorate.guest.MisplacedGuests;
import org.quorate.guest.Ownership;
import org.quorate.guest.network.Veths;
import org.quorate.guest.node.SharedWiring;
import org.quorate.model.GuestType;
import org.quorate.operations.schedule.Scheduler;

/** Builds what runs containers: start, stop, status and cleanup. */
public final class RunWiring {
  public final Ownership ownership;
  public final ContainerProcesses processes;
  public final MisplacedGuests misplaced;
  public final Launcher launcher;
  public final ContainerCleanup cleanup;

  /** Also cleans up after a container that has ended, before the operation sees it. */
  public final GuestLocker locker;

  public final ContainerStartCheck startCheck;
  public final ContainerStop stop;
  public final ContainerStatusReader status;
  public final LiveChanges live;

  /** Begins the cleanup of the containers that have ended, also of an earlier daemon's. */
  public final Scheduler.Work exitWatcher;

  public final SharedWiring node;
  public final ContainerStore store;
  public final ContainerPaths paths;
  public final ContainerMounts mounts;
  public final ContainerVolumes volumes;

  public RunWiring(SharedWiring node, ContainerStore store) {
    this.node = node;
    this.store = store;
    store.deferWritesOf(node.holds);
    paths = ContainerPaths.of(node.settings);
    mounts = new ContainerMounts(paths, node.storages);
    volumes = new ContainerVolumes(node.storages, mounts);
    ownership = node.ownership(GuestType.CONTAINER);
    processes = new ContainerProcesses(paths, ContainerCgroup.ROOT);
    misplaced =
        new MisplacedGuests(
            store,
            ownership,
            () -> ContainerCgroup.presentCached(processes.cgroups()),
            processes::isRunning);
    launcher = new Launcher(new ContainerNetwork(node.taps), new CpuSets(processes.cgroups()));
    Veths veths = new Veths(node.taps);
    cleanup = new ContainerCleanup(store, processes, mounts, veths, new HookScript(node.storages));
    locker =
        node.locker(
            GuestType.CONTAINER,
            vmid -> {
              cleanup.settle(vmid);
              node.replicas.takeOver(vmid);
            });
    startCheck =
        new ContainerStartCheck(
            node.replicas, store, node.storages, processes, launcher.network(), ownership.claims());
    stop =
        new ContainerStop(
            store,
            node.locker(GuestType.CONTAINER, node.replicas::takeOver),
            node.bootQueue,
            processes,
            cleanup,
            ownership.claims());
    status = new ContainerStatusReader(node.settings, store, processes, veths, node.bootQueue);
    live = new LiveChanges(store, processes, launcher);
    ExitCleanup exits =
        new ExitCleanup(
            GuestType.CONTAINER, node.locker(GuestType.CONTAINER, vmid -> {}), cleanup::settle);
    exitWatcher = () -> cleanup.unsettled(node.locks).forEach(exits::begin);
  }

  /** The start comes last: applying pending changes needs the objects above. */
  public ContainerStart start(ContainerStart.PendingApplier pending, GuardedStart.CopyRule copies) {
    var guard =
        new GuardedStart(
            store, locker, node.bootQueue, ownership, misplaced, copies, node.guards.ha());
    return new ContainerStart(
        store, guard, ownership, processes, startCheck, pending, launcher, cleanup);
  }
}
