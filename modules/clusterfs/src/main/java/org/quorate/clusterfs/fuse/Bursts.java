package org.quorate.clusterfs.fuse;

/**
 * Decides when a thread polls for the kernel's next request instead of sleeping. Waking a thread on
 * an idle CPU takes several times as long as answering a read, so polling pays while a process
 * reads file after file. It takes real-time CPU from everything else, so it needs such a burst to
 * start, and ends with the first request that does not come. Times are in nanoseconds of a
 * monotonic clock.
 */
final class Bursts {
  /** How long to poll for one request: enough for the reader's CPU to wake up. */
  static final long POLL_NANOS = 100_000;

  /** Requests that are further apart are no burst. */
  static final long GAP_NANOS = 250_000;

  /**
   * After this time the thread sleeps between requests again for a while. Other tasks on its CPU
   * get to run, and the kernel has no reason to throttle real-time tasks, among them Corosync.
   */
  static final long SPELL_NANOS = 4_000_000;

  /** More requests than reading or changing a single file takes. */
  static final int STREAK_MIN = 16;

  /** Where polling never helps, as with a single CPU, it is tried once in this many requests. */
  static final int STREAK_MAX = 1024;

  private long lastRequest;

  /** Requests in close succession since the last gap, change or spell of polling. */
  private int streak;

  /** The streak that starts a spell; it doubles after each spell that was not worth it. */
  private int needed = STREAK_MIN;

  private long spellStart;

  /** Records a request that was answered without waiting for the cluster. */
  synchronized void read(long now) {
    if (now - lastRequest > GAP_NANOS || (streak >= needed && now - spellStart > SPELL_NANOS)) {
      streak = 0;
    }
    lastRequest = now;
    if (++streak == needed) {
      spellStart = now;
    } else if (streak >= needed + STREAK_MIN) {
      needed = STREAK_MIN;
    }
  }

  /** Records a change, after which its process sends nothing until the cluster has answered. */
  synchronized void changed() {
    streak = 0;
  }

  /** Records that no request came within {@link #POLL_NANOS}. */
  synchronized void missed() {
    if (streak < needed + STREAK_MIN) {
      needed = Math.min(2 * needed, STREAK_MAX);
    }
    streak = 0;
  }

  /** Whether to poll for the next request. */
  synchronized boolean shouldPoll() {
    return streak >= needed;
  }
}
