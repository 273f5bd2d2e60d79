package org.quorate.guest;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * The guests whose end their scripts have yet to hear of: once for each start, and before the next
 * one, whoever notices the end first.
 */
public final class PostStopHooks {
  private final Map<VmId, QemuProcess> running = new ConcurrentHashMap<>();

  public void expect(VmId vmid, QemuProcess process) {
    running.put(vmid, process);
  }

  /** Tells the script if the guest has ended since. Call with the guest's lock held. */
  public void tell(Workplace at, VmId vmid, Progress progress)
      throws IOException, InterruptedException {
    QemuProcess process = running.get(vmid);
    if (process == null || process.alive()) {
      return;
    }
    running.remove(vmid);
    Optional<VmConfig> config = at.store().read(vmid); // none when it moved to another node
    if (config.isPresent()) {
      new HookScript(at.storages()).tell(vmid, config.get(), HookScript.Turn.POST_STOP, progress);
    }
  }
}
