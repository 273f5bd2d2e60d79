package org.quorate.ha.probe;

import org.quorate.ha.readiness.Probe;

/**
 * The health of one guest.
 *
 * @param probe the probe that the results belong to; a different probe resets the state
 * @param strikes consecutive failed probes
 * @param answered it has responded on this node since this probe was configured
 * @param sinceMs when the state was entered
 * @param dueMs when the next probe is due
 * @param asked a probe is in progress
 * @param reason why actions are suppressed or it is being relocated; empty otherwise
 */
public record GuestHealth(
    Probe probe,
    HealthState state,
    int strikes,
    boolean answered,
    long sinceMs,
    long dueMs,
    boolean asked,
    String reason) {

  static GuestHealth waiting(Probe probe, boolean answered, long nowMs) {
    return new GuestHealth(probe, HealthState.WAITING, 0, answered, nowMs, nowMs, false, "");
  }

  /** Returns a copy with this state and reason; an unchanged state keeps its entry time. */
  GuestHealth in(HealthState next, int newStrikes, long nowMs, long nextDueMs, String why) {
    return new GuestHealth(
        probe,
        next,
        newStrikes,
        answered || next == HealthState.HEALTHY,
        next == state ? sinceMs : nowMs,
        nextDueMs,
        false,
        why);
  }

  GuestHealth askedNow() {
    return new GuestHealth(probe, state, strikes, answered, sinceMs, dueMs, true, reason);
  }

  GuestHealth dueAt(long nextDueMs) {
    return new GuestHealth(probe, state, strikes, answered, sinceMs, nextDueMs, false, reason);
  }

  /** Brings the next probe forward, unless one is in progress. */
  GuestHealth dueBy(long latestMs) {
    return asked ? this : dueAt(Math.min(dueMs, latestMs));
  }
}
