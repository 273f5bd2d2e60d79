package org.quorate.ha.status;

import java.util.Set;

/** What the property {@code lock} of a guest's configuration means for recovery. */
public final class GuestLock {
  /**
   * Locks of operations that die with their node; recovery removes these and keeps any other lock.
   */
  private static final Set<String> STALE =
      Set.of(
          "backup",
          "mounted",
          "disk",
          "fstrim",
          "migrate",
          "clone",
          "rollback",
          "snapshot",
          "snapshot-delete",
          "suspending",
          "suspended");

  /** Does not indicate a running operation: the next start resumes the guest. */
  public static final String SUSPENDED = "suspended";

  private GuestLock() {}

  /**
   * Whether the lock indicates a running operation that a start, stop or migration would break.
   *
   * @param lock the property's value; empty = the guest is not locked
   */
  public static boolean isOfAnOperation(String lock) {
    return !lock.isEmpty() && !lock.equals(SUSPENDED);
  }

  /** Whether the operation that holds it ended with the guest's node. */
  public static boolean diesWithItsNode(String lock) {
    return STALE.contains(lock);
  }
}
