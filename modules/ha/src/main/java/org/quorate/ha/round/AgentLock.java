package org.quorate.ha.round;

import org.quorate.ha.status.LrmState;

/**
 * Decides when an LRM requests its node's agent lock. A node is active only with a watchdog;
 * without one it leaves its lock free.
 */
public final class AgentLock {
  /**
   * The back-off after acquisitions for which no watchdog could be armed; reset when one is armed.
   */
  private final LockBackoff standingBack = new LockBackoff();

  /**
   * Whether to leave the lock free without requesting it.
   *
   * @param state the LRM's state before this round
   * @param hasLease this node's lease is in effect and published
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
   * The lock is held, but the watchdog could not be armed or renewed.
   *
   * @param inherited the watchdog is still armed for this LRM, possibly by an earlier process, so
   *     guests may be running
   * @param nowMs on a monotonic clock
   * @return whether to release the lock, because nothing here relies on it
   */
  public boolean unarmed(LrmState state, boolean inherited, long nowMs) {
    standingBack.failed(nowMs);
    return waits(state) && !inherited;
  }

  private static boolean waits(LrmState state) {
    return state == LrmState.WAIT_FOR_AGENT_LOCK || state == LrmState.LOST_AGENT_LOCK;
  }
}
