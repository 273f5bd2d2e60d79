package org.quorate.guest.vm;

import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.importing.DiskImport;
import org.quorate.guest.importing.EfiImport;
import org.quorate.guest.importing.ImportSources;
import org.quorate.guest.migration.arrival.VolumeReceiver;
import org.quorate.guest.migration.disks.VmReceiver;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.volume.CdImages;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.NewDisks;
import org.quorate.guest.volume.PointInTimeDisks;
import org.quorate.guest.volume.QemuVolumes;
import org.quorate.guest.volume.ReceivedDisks;
import org.quorate.guest.volume.SharedDiskCheck;
import org.quorate.guest.volume.StrandedDisks;

/** Builds the operations on the disks of VMs. */
public final class VolumeWiring {
  public final CdImages cdImages;
  public final GuestDisks guestDisks;
  public final DiskCopy diskCopy;
  public final EfiImport efiImport;
  public final ImportSources importSources;
  public final SharedDiskCheck sharedDiskCheck;
  public final QemuVolumes vms;
  public final Reassignment reassignment;
  public final StrandedDisks strandedDisks;
  public final NewDisks.Factory newDisksFactory;
  public final DiskMove.Factory diskMoveFactory;
  public final Disks disks;
  public final DiskSnapshots diskSnapshots;
  public final DiskImport diskImport;
  public final VmReceiver receiver;
  public final PointInTimeDisks.Factory pointInTimeDisksFactory;

  VolumeWiring(RuntimeWiring runtime) {
    cdImages = new CdImages(runtime.store, runtime.storages, runtime.processes);
    guestDisks = new GuestDisks(runtime.storages);
    diskCopy = new DiskCopy(runtime.settings, runtime.storages, runtime.activeVolumes, guestDisks);
    efiImport = new EfiImport(runtime.settings, diskCopy);
    importSources =
        new ImportSources(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.locker,
            runtime.processes,
            efiImport,
            diskCopy,
            guestDisks);
    sharedDiskCheck = new SharedDiskCheck(runtime.settings, runtime.store, runtime.storages);
    strandedDisks =
        new StrandedDisks(runtime.settings, runtime.store, runtime.storages, runtime.hasReplica);
    newDisksFactory =
        new NewDisks.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.allocationLocks,
            runtime.journal,
            strandedDisks);
    diskMoveFactory =
        new DiskMove.Factory(runtime.store, runtime.storages, runtime.processes, guestDisks);
    vms =
        new QemuVolumes(
            newDisksFactory,
            runtime.locker,
            runtime.locks,
            runtime.cluster::quorate,
            runtime.processes);
    reassignment = new Reassignment(vms);
    disks = new Disks(vms, reassignment, runtime.activeVolumes, diskCopy, diskMoveFactory);
    diskSnapshots = new DiskSnapshots(runtime.store, runtime.storages, runtime.processes);
    diskImport =
        new DiskImport(
            runtime.store,
            runtime.storages,
            runtime.locker,
            runtime.activeVolumes,
            diskCopy,
            guestDisks,
            newDisksFactory);
    receiver =
        new VmReceiver(
            new VolumeReceiver.Node<>(
                runtime.settings.node(),
                runtime.store,
                runtime.storages,
                runtime.cluster,
                runtime.journal,
                runtime.locks),
            runtime.processes,
            runtime.migrationRecords,
            diskCopy,
            new ReceivedDisks(runtime.settings, runtime.storages));
    pointInTimeDisksFactory =
        new PointInTimeDisks.Factory(
            runtime.settings,
            runtime.store,
            runtime.storages,
            runtime.processes,
            runtime.activeVolumes);
  }
}
