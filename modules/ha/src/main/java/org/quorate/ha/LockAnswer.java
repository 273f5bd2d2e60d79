package org.quorate.ha;

/** The result of a request for a cluster lock. */
public enum LockAnswer {
  /** This node has acquired the lock: it did not hold it before, or its hold had expired. */
  TAKEN,
  /** This node already held the lock and has refreshed it. */
  KEPT,
  /** This node does not hold the lock, or the outcome is unknown. */
  REFUSED;

  public boolean held() {
    return switch (this) {
      case TAKEN, KEPT -> true;
      case REFUSED -> false;
    };
  }
}
