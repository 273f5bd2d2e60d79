package org.quorate.guest.runtime;

import java.io.IOException;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.process.QemuProcess;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tidies up after guests that end, by themselves or by whomever. */
public final class ExitWatcher {
  private static final Logger log = LoggerFactory.getLogger(ExitWatcher.class);

  private final Workplace at;

  public ExitWatcher(Workplace at) {
    this.at = at;
  }

  /** Tidies up when the process has ended; returns at once. */
  public void expect(VmId vmid, QemuProcess process) {
    at.postStops().expect(vmid, process);
    var unused =
        process
            .ended()
            .thenRunAsync(
                () -> tidyAfter(vmid), task -> Thread.ofVirtual().name("tidy-" + vmid).start(task));
  }

  private void tidyAfter(VmId vmid) {
    try (GuestLocks.Held held = at.lock(vmid)) {
      // What is on its way is tidied up by its migration, whose mark unlocks it.
      if (at.process(vmid).isEmpty() && !at.marks().has(vmid)) {
        at.tidy(vmid);
        log.info("VM {} ended", vmid);
        at.postStops().tell(at, vmid, new LoggedProgress(vmid));
      }
    } catch (IOException | Refused later) {
      log.warn("tidying up after VM {} waits for its next start: {}", vmid, later.getMessage());
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }
}
