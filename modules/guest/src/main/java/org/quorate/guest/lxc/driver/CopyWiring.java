package org.quorate.guest.lxc.driver;

import org.quorate.guest.lxc.backup.BackupCleanup;
import org.quorate.guest.lxc.backup.ContainerBackups;
import org.quorate.guest.lxc.backup.ContainerRestores;
import org.quorate.guest.lxc.clone.ContainerClones;
import org.quorate.guest.lxc.clone.ContainerTemplates;
import org.quorate.guest.lxc.edit.LxcVolumes;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.snapshot.ContainerFreeze;
import org.quorate.guest.lxc.snapshot.ContainerSnapshots;
import org.quorate.guest.lxc.snapshot.SnapshotVolumes;
import org.quorate.guest.lxc.volume.ContainerMounts;
import org.quorate.guest.lxc.volume.ContainerVolumes;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.node.Storages;

/** Builds what copies containers: snapshots, clones, templates, backups and restores. */
public final class CopyWiring {
  public final ContainerFreeze freeze;
  public final ContainerSnapshots snapshots;
  public final ContainerClones clones;
  public final ContainerTemplates templates;
  public final BackupCleanup backupCleanup;
  public final ContainerBackups backups;
  public final ContainerRestores restores;

  CopyWiring(
      SharedWithVms node,
      ContainerStore store,
      RunWiring run,
      ContainerMounts mounts,
      ContainerVolumes volumes,
      LxcVolumes containers) {
    Storages storages = node.storages();
    Journal journal = node.journal();
    freeze = new ContainerFreeze(run.processes, mounts, journal);
    SnapshotVolumes snapshotVolumes = new SnapshotVolumes(storages, freeze);
    snapshots = new ContainerSnapshots(containers, snapshotVolumes, run.stop, volumes);
    clones = new ContainerClones(containers, volumes);
    templates = new ContainerTemplates(containers);
    backupCleanup = new BackupCleanup(store, run.locker, node.cluster(), mounts, snapshotVolumes);
    backups =
        new ContainerBackups(
            store,
            storages,
            run.locker,
            journal,
            run.processes,
            mounts,
            snapshotVolumes,
            backupCleanup);
    restores = new ContainerRestores(containers, volumes, snapshotVolumes, templates);
  }
}
