package org.quorate.guest.clone;

import java.io.IOException;
import java.util.stream.Stream;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.Disks;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/** Converts VMs to templates. */
final class VmTemplates extends GuestTemplates<VmConfig> {
  private final QemuProcesses processes;

  VmTemplates(
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      Journal journal,
      QemuProcesses processes) {
    super(Clones.TEMPLATE_CONVERSION, store, storages, locker, journal);
    this.processes = processes;
  }

  @Override
  protected void requireStopped(VmId vmid) throws IOException, InterruptedException {
    if (processes.findUnlessEnded(vmid).isPresent()) {
      throw new Refused("VM " + vmid + " is running: shut it down to convert it to a template");
    }
  }

  /** EFI variables and TPM state are copied instead. */
  @Override
  protected Stream<VolumeId> linkable(VmConfig config) {
    return Drive.in(config.values()).stream()
        .filter(drive -> drive.bus().isVisibleToGuest() && !drive.cdrom())
        .flatMap(drive -> drive.volume().stream());
  }

  @Override
  protected VmConfig renamed(VmConfig config, VolumeId old, Volume base) {
    return Disks.renamed(config, old, base);
  }
}
