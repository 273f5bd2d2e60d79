package org.quorate.vm.driver;

import java.nio.file.Path;
import org.quorate.guest.GuardedStart;
import org.quorate.guest.GuestLocker;
import org.quorate.linux.kernel.KernelFileLocks;
import org.quorate.vm.lifecycle.GuestStart;
import org.quorate.vm.lifecycle.GuestStop;
import org.quorate.vm.lifecycle.Hibernation;
import org.quorate.vm.lifecycle.StartCheck;
import org.quorate.vm.lifecycle.VmRemoval;

/** Builds start, stop, hibernation and removal. */
public final class LifecycleWiring {
  public final GuestStop guestStop;
  public final Hibernation hibernation;
  public final GuestStart guestStart;
  public final GuardedStart guardedStart;
  public final VmRemoval guestRemoval;
  public final StartCheck startCheck;

  private final RuntimeWiring runtime;
  private final VolumeWiring volumes;
  private final ConfigurationWiring configuration;
  private final GuestLocker.Takeover beforeStart;

  LifecycleWiring(
      RuntimeWiring runtime,
      VolumeWiring volumes,
      ConfigurationWiring configuration,
      GuardedStart.CopyRule copies,
      GuestLocker.Takeover beforeStart) {
    this.beforeStart = beforeStart;
    this.runtime = runtime;
    this.volumes = volumes;
    this.configuration = configuration;

    guestStop =
        new GuestStop(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.runFiles,
            runtime.postStops,
            runtime.locker,
            runtime.processes,
            runtime.cleanup,
            runtime.bootQueue,
            runtime.migrationRecords,
            runtime.node.replicas.savedBitmaps(),
            runtime.ownership.claims());
    hibernation =
        new Hibernation(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.runFiles,
            runtime.locker,
            runtime.processes,
            runtime.guestFreeze,
            volumes.diskCopy,
            volumes.newDisksFactory,
            runtime.journal,
            guestStop);
    guestStart = guestStart(new KernelFileLocks(Path.of("/proc/locks")));
    guardedStart =
        new GuardedStart(
            runtime.store,
            runtime.locker,
            runtime.bootQueue,
            runtime.ownership,
            runtime.misplacedGuests,
            copies,
            runtime.node.guards.ha());
    guestRemoval = new VmRemoval(volumes.vms, runtime.ownership, runtime.cleanup);
    startCheck =
        new StartCheck(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.taps,
            runtime.processes,
            runtime.node.replicas,
            configuration.launchPlanner,
            runtime.ownership.claims());
  }

  /** A start that looks up the holders of image locks in {@code imageLocks}. */
  public GuestStart guestStart(KernelFileLocks imageLocks) {
    return new GuestStart(
        runtime.settings,
        runtime.store,
        runtime.storages,
        runtime.runFiles,
        runtime.taps,
        runtime.postStops,
        runtime.processes,
        runtime.cleanup,
        runtime.migrationRecords,
        configuration.cloudInit,
        configuration.launchPlanner,
        hibernation,
        runtime.activeVolumes,
        volumes.cdImages,
        volumes.sharedDiskCheck,
        volumes.newDisksFactory,
        configuration.guestEdit,
        imageLocks,
        runtime.pci,
        runtime.journal,
        runtime.exitWatcher,
        beforeStart);
  }
}
