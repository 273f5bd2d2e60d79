package org.quorate.migration.replication.job;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.VmId;

/** The guests that are being synced, with the job that does it; one sync of a guest at a time. */
public final class JobSlots {
  private static final Duration POLL = Duration.ofMillis(50);

  private final Map<VmId, String> running = new ConcurrentHashMap<>();

  /** Starts a sync in the background; false if its guest is being synced or so many others are. */
  public boolean start(VmId guest, String job, int atOnce, Runnable sync) {
    if (running.size() >= atOnce || running.putIfAbsent(guest, job) != null) {
      return false;
    }
    Thread.ofVirtual()
        .name("replication-" + job)
        .start(() -> {
          try {
            sync.run();
          } finally {
            release(guest);
          }
        });
    return true;
  }

  /** Waits for the guest's running sync, but not for a free slot. */
  public void acquire(VmId guest, String job) throws InterruptedException {
    while (running.putIfAbsent(guest, job) != null) {
      Thread.sleep(POLL);
    }
  }

  public void release(VmId guest) {
    running.remove(guest);
  }

  public boolean isRunning(String job) {
    return running.containsValue(job);
  }

  public boolean isRunning(VmId guest) {
    return running.containsKey(guest);
  }

  public boolean isEmpty() {
    return running.isEmpty();
  }
}
