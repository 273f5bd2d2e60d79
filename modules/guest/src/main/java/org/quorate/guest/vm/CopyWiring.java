package org.quorate.guest.vm;

import org.quorate.guest.backup.Backups;
import org.quorate.guest.backup.Restores;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.clone.RunningSource;
import org.quorate.guest.liverestore.LiveRestores;
import org.quorate.guest.liverestore.RestoreNode;
import org.quorate.guest.snapshot.Snapshots;

/** Builds snapshots, clones, backups and restores. */
public final class CopyWiring {
  public final Backups backups;
  public final Clones clones;
  public final Restores restores;
  public final LiveRestores liveRestores;
  public final Snapshots snapshots;

  CopyWiring(RuntimeWiring runtime, VolumeWiring volumes, LifecycleWiring lifecycle) {
    backups =
        new Backups(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.locker,
            runtime.processes,
            runtime.guestFreeze,
            runtime.journal,
            runtime.activeVolumes);
    clones =
        new Clones(
            volumes.vms,
            volumes.diskSnapshots,
            volumes.diskCopy,
            new RunningSource(
                runtime.settings,
                runtime.storages,
                runtime.processes,
                runtime.guestFreeze,
                volumes.pointInTimeDisksFactory));
    restores =
        new Restores(
            volumes.vms, clones, volumes.diskSnapshots, runtime.activeVolumes, volumes.diskCopy);
    liveRestores =
        new LiveRestores(
            new RestoreNode(
                volumes.vms,
                runtime.runFiles,
                runtime.lockWaiters,
                runtime.activeVolumes,
                lifecycle.restoreSources),
            restores);
    snapshots =
        new Snapshots(
            volumes.vms,
            lifecycle.hibernation,
            runtime.guestFreeze,
            volumes.diskSnapshots,
            lifecycle.guestStop);
  }
}
