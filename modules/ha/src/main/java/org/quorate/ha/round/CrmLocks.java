package org.quorate.ha.round;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.ha.LockName;
import org.quorate.ha.crm.CrmState;
import org.quorate.model.NodeName;

/** The locks that a CRM's rounds take, and when they are left to others or given back. */
public final class CrmLocks {
  private final NodeName self;

  /** Counts rounds that failed with the manager's lock taken; over when this node is master. */
  private final LockBackoff standingBack = new LockBackoff();

  /** Locks that were taken or refreshed in this round; {@link #begin} empties it. */
  private final Set<LockName> taken = new TreeSet<>();

  public CrmLocks(NodeName self) {
    this.self = self;
  }

  /** A round begins. */
  public void begin() {
    taken.clear();
  }

  /**
   * Whether the lock is left to others without asking for it: nobody becomes master whose last
   * attempt just failed, or whose lease the others do not know yet.
   *
   * @param state the CRM's before this round
   * @param hasLease this node's lease is in force
   * @param nowMs on a monotonic clock
   */
  public boolean leavesToOthers(LockName lock, CrmState state, boolean hasLease, long nowMs) {
    return lock.equals(LockName.MANAGER)
        && state != CrmState.MASTER
        && (standingBack.isOn(nowMs) || !hasLease);
  }

  /** The lock was asked for and is held. */
  public void took(LockName lock) {
    taken.add(lock);
  }

  /** Whether the last attempt to manage failed so recently that there is no other yet. */
  public boolean standsBack(long nowMs) {
    return standingBack.isOn(nowMs);
  }

  /**
   * Everything that the round wanted was done.
   *
   * @param state the CRM's after the round
   * @return what it took from others and gives back now
   */
  public List<LockName> complete(CrmState state) {
    if (state == CrmState.MASTER) {
      standingBack.over();
    }
    return taken.stream()
        .filter(lock -> !lock.equals(LockName.MANAGER) && !lock.equals(LockName.agent(self)))
        .toList();
  }

  /**
   * The round ended early.
   *
   * @param state the CRM's, which such a round leaves as it was
   * @param nowMs on a monotonic clock
   * @return whether the manager's lock is given back, because this node could not manage with it
   */
  public boolean failed(CrmState state, long nowMs) {
    boolean inVain = state != CrmState.MASTER && taken.contains(LockName.MANAGER);
    if (inVain) {
      standingBack.failed(nowMs);
    }
    return inVain;
  }
}
