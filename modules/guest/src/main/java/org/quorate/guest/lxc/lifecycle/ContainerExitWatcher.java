package org.quorate.guest.lxc.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up after containers that end by themselves. It keeps no state about running containers, so
 * it also serves those that an earlier daemon has started.
 */
public final class ContainerExitWatcher {
  private static final Logger log = LoggerFactory.getLogger(ContainerExitWatcher.class);
  private static final Duration PERIOD = Duration.ofSeconds(1);

  /** The pause after a failure, such as a volume that is still in use. */
  private static final Duration RETRY = Duration.ofSeconds(30);

  private final GuestLocks locks;
  private final ContainerCleanup cleanup;

  /** The containers that a thread is cleaning up; a hung storage thus delays only its own. */
  private final Set<VmId> busy = ConcurrentHashMap.newKeySet();

  public ContainerExitWatcher(GuestLocks locks, ContainerCleanup cleanup) {
    this.locks = locks;
    this.cleanup = cleanup;
  }

  /** Watches for as long as the scheduler runs. */
  public void start(Scheduler scheduler) {
    scheduler.every("container-cleanup", PERIOD, this::poll);
  }

  /** Begins the cleanup of each container that has ended, and does not wait for it. */
  public void poll() throws IOException {
    for (VmId vmid : cleanup.active()) {
      if (!cleanup.processes().isRunning(vmid) && busy.add(vmid)) {
        Thread.ofVirtual().name("tidy-" + vmid).start(() -> cleanUp(vmid));
      }
    }
  }

  private void cleanUp(VmId vmid) {
    try {
      try (GuestLocks.Held held = locks.take(vmid, Duration.ZERO)) {
        if (held != null) {
          cleanup.settle(vmid);
        }
      } catch (IOException | Refused | InvalidInput failed) {
        log.warn(
            "CT {}: cannot clean up after its stop, will retry: {}", vmid, failed.getMessage());
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    } finally {
      busy.remove(vmid);
    }
  }
}
