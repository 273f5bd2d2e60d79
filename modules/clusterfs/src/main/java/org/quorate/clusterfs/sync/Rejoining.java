package org.quorate.clusterfs.sync;

import org.quorate.clusterfs.Now;

/** Decides when a process that is not in its group joins again. */
final class Rejoining {
  /** Between two attempts to join. */
  static final long REJOIN_MILLIS = 5_000;

  /** The maximum interval, when this node has repeatedly rejected the cluster's data. */
  static final long REJOIN_MAX_MILLIS = 80_000;

  /** When this process last joined, on the monotonic clock; never reset. */
  private long lastAttemptMillis = Long.MIN_VALUE;

  /**
   * Whether Corosync exited or did not respond; set until this node is a member again. The next
   * attempt then disturbs no other node, so it need not wait.
   */
  private boolean disconnected;

  /**
   * Consecutive failures to adopt the leader's data, each of which costs all members a round. Reset
   * when this node is in sync.
   */
  private int refusals;

  boolean isDue(Now now) {
    return lastAttemptMillis == Long.MIN_VALUE
        || disconnected
        || now.monotonicMillis() - lastAttemptMillis > pauseMillis();
  }

  /** Doubles from the second rejection on, since an administrator must repair something first. */
  private long pauseMillis() {
    return Math.min(REJOIN_MAX_MILLIS, REJOIN_MILLIS << Math.clamp(refusals - 1, 0, 10));
  }

  void attempted(Now now) {
    lastAttemptMillis = now.monotonicMillis();
  }

  void disconnected(boolean now) {
    disconnected = now;
  }

  /** Counts as a refusal of the leader's data, unless {@link #synced} follows. */
  void adopting() {
    refusals++;
  }

  void synced() {
    refusals = 0;
  }
}
