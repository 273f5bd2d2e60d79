package org.quorate.clusterfs.machine;

import org.quorate.clusterfs.Now;

/**
 * This process's heartbeats. They are sent whether or not earlier ones came back, so that a process
 * is silent only if its own clock shows it.
 */
final class OwnHeartbeats {
  /**
   * For two intervals together, because the process may be paused between making a heartbeat and
   * sending it. The others wait longer: {@link StalledMembers#LAPSED_BEATS}.
   */
  static final long LAPSE_MILLIS = 5_500;

  /** Twice the 30 s for which Corosync waits for a quorum device, and accepts no message. */
  private static final int IN_FLIGHT_MAX = 64;

  private int inFlight;

  /** Those in flight that were sent before the last one that counted came back. */
  private int early;

  /** When the last two heartbeats were made, or the last lapse was found. */
  private long lastMillis;

  private long beforeMillis;

  OwnHeartbeats(Now started) {
    lastMillis = started.monotonicMillis();
    beforeMillis = lastMillis;
  }

  /** Whether a heartbeat may be sent now; it is then expected to be. */
  boolean send(Now now) {
    if (inFlight >= IN_FLIGHT_MAX) {
      return false;
    }
    inFlight++;
    beforeMillis = lastMillis;
    lastMillis = now.monotonicMillis();
    return true;
  }

  /**
   * Handles a delivered heartbeat. It counts only if it was sent after the last one that counted
   * came back, since heartbeats that waited for the ring arrive together.
   */
  boolean cameBack() {
    boolean counts = early == 0;
    ended();
    early = counts ? inFlight : early;
    return counts;
  }

  /** Handles a heartbeat that Corosync did not accept. */
  void ended() {
    inFlight = Math.max(0, inFlight - 1);
    early = Math.max(0, early - 1);
  }

  void connectionLost() {
    inFlight = 0;
    early = 0;
  }

  /** Whether the others may take this process for stalled; true once for each such time. */
  boolean lapsed(Now now) {
    if (now.monotonicMillis() - beforeMillis < LAPSE_MILLIS) {
      return false;
    }
    lastMillis = now.monotonicMillis();
    beforeMillis = lastMillis;
    return true;
  }
}
