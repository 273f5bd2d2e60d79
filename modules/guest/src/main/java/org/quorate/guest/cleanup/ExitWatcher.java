package org.quorate.guest.cleanup;

import java.io.IOException;
import java.time.Duration;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LoggedProgress;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.model.GuestType;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cleans up after guests that exit, for whatever reason. */
public final class ExitWatcher {
  private static final Logger log = LoggerFactory.getLogger(ExitWatcher.class);
  private static final Duration RECHECK = Duration.ofSeconds(10);

  private final PostStopHooks postStops;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords migrationRecords;

  public ExitWatcher(
      PostStopHooks postStops,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords migrationRecords) {
    this.postStops = postStops;
    this.locker = locker;
    this.processes = processes;
    this.cleanup = cleanup;
    this.migrationRecords = migrationRecords;
  }

  /** Schedules the cleanup for when the process exits; returns immediately. */
  public void expect(VmId vmid, QemuProcess process) {
    postStops.expect(vmid, process);
    var unused =
        process
            .ended()
            .thenRunAsync(
                () -> tidyAfter(vmid), task -> Thread.ofVirtual().name("tidy-" + vmid).start(task));
  }

  /** Schedules the rest of the cleanup if a QEMU that has exited may have left writes pending. */
  public void expectWrites(VmId vmid) throws InterruptedException {
    if (processes.awaitWrites(vmid, Duration.ZERO).isPresent()) {
      Thread.ofVirtual().name("tidy-" + vmid).start(() -> tidyAfter(vmid));
    }
  }

  private void tidyAfter(VmId vmid) {
    try {
      while (!tidy(vmid)) {
        // Without the lock: a storage may be unreachable for days.
        while (processes.awaitWrites(vmid, RECHECK).isPresent()) {
          if (processes.find(vmid).isPresent()) {
            return; // they were completed, and these are the next QEMU's
          }
        }
      }
    } catch (IOException | Refused later) {
      log.warn(
          "VM {}: cleanup is postponed until the VM's next start: {}", vmid, later.getMessage());
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if it has to be repeated when the pending writes are complete. */
  private boolean tidy(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      // A migrating guest is cleaned up by its migration, which needs its marker to unlock it.
      if (processes.find(vmid).isPresent() || migrationRecords.has(vmid)) {
        return true;
      }
      boolean ended = processes.awaitWrites(vmid, QemuProcesses.PROOF_LIMIT).isEmpty();
      cleanup.afterExit(vmid);
      if (ended) {
        log.info("VM {} stopped", vmid);
        postStops.tell(vmid, new LoggedProgress(GuestType.VM, vmid));
      }
      return ended;
    } catch (Refused busy) { // such as by a stop, which waits for the same writes
      if (processes.awaitWrites(vmid, Duration.ZERO).isEmpty()) {
        throw busy;
      }
      return false;
    }
  }
}
