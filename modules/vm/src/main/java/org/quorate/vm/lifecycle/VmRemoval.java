package org.quorate.vm.lifecycle;

import java.io.IOException;
import org.quorate.guest.Ownership;
import org.quorate.guest.removal.GuestRemoval;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.QemuVolumes;

/** Removes stopped VMs. */
public final class VmRemoval extends GuestRemoval<VmConfig> {
  private final QemuVolumes vms;
  private final RuntimeCleanup cleanup;

  public VmRemoval(QemuVolumes vms, Ownership ownership, RuntimeCleanup cleanup) {
    super(vms, ownership);
    this.vms = vms;
    this.cleanup = cleanup;
  }

  /** Why a running VM is refused. */
  public static Message runningMessage(VmId vmid) {
    return Message.of(
        "guest.destroy-running-vm",
        "VM {vmid} is running: stop it, a VM cannot be destroyed while it is running",
        vmid);
  }

  @Override
  protected void requireStopped(VmId vmid, boolean force) throws IOException {
    if (vms.isRunning(vmid)) {
      throw new Refused(runningMessage(vmid));
    }
  }

  @Override
  protected void removeHostFiles(VmId vmid, Progress progress)
      throws IOException, InterruptedException {
    new CurrentDisks(vms.context().settings(), vms.storages()).forget(vmid);
    cleanup.afterExit(vmid);
  }
}
