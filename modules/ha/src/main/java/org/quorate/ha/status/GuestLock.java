package org.quorate.ha.status;

import java.util.Set;

/** What the property {@code lock} of a guest's configuration means for recovery. */
public final class GuestLock {
  /** Of operations that die with their node; recovery removes them, any other lock stays. */
  private static final Set<String> STALE =
      Set.of(
          "backup",
          "mounted",
          "migrate",
          "clone",
          "rollback",
          "snapshot",
          "snapshot-delete",
          "suspending",
          "suspended");

  /** Not of an operation that goes on: the next start wakes the guest up. */
  private static final String SUSPENDED = "suspended";

  private GuestLock() {}

  /**
   * Whether it says that somebody works on the guest, so that a start, stop or move would break
   * that work.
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
