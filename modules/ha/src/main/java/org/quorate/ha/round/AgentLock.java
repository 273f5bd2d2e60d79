package org.quorate.ha.round;

import org.quorate.ha.status.LrmState;

/**
 * When an LRM asks for its node's agent lock. A node is active only with a watchdog: without one
 * its lock is left free.
 */
public final class AgentLock {
  /** Counts locks for which no watchdog could be armed; over when one was. */
  private final LockBackoff standingBack = new LockBackoff();

  /**
   * Whether the lock is left free without asking for it.
   *
   * @param state the LRM's before this round
   * @param hasLease this node's lease is in force: the others know it
   * @param nowMs on a monotonic clock
   */
  public boolean staysFree(LrmState state, boolean hasLease, long nowMs) {
    return !hasLease || waits(state) && standingBack.isOn(nowMs);
  }

  /** The lock is held and the watchdog armed. */
  public void armed() {
    standingBack.over();
  }

  /**
   * The lock is held and the watchdog could not be armed or shown the refresh.
   *
   * @param inherited the watchdog is still armed for this LRM, also by an earlier process: guests
   *     may run
   * @param nowMs on a monotonic clock
   * @return whether the lock is given back, because nothing here relies on it
   */
  public boolean unarmed(LrmState state, boolean inherited, long nowMs) {
    standingBack.failed(nowMs);
    return waits(state) && !inherited;
  }

  private static boolean waits(LrmState state) {
    return state == LrmState.WAIT_FOR_AGENT_LOCK || state == LrmState.LOST_AGENT_LOCK;
  }
}
