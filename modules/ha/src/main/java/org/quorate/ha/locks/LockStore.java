package org.quorate.ha.locks;

import java.io.IOException;
import java.util.Optional;

/**
 * The lock store. All nodes see the same store, and its operations are totally ordered. Paths are
 * below {@code /etc/pve}. After an IOException the outcome is unknown.
 */
public interface LockStore {
  /**
   * The holder of a lock.
   *
   * @param nodeid its Corosync node ID
   * @param digest identifies exactly this state of the lock; every refresh changes it
   */
  record Owner(int nodeid, String digest) {}

  /** Empty if the lock is free. */
  Optional<Owner> owner(String path) throws IOException;

  /** Acquires a free lock for this node; returns false if it is held. */
  boolean create(String path) throws IOException;

  /** Restarts the 120 s lifetime of this node's lock; fails if this node does not hold it. */
  void refresh(String path) throws IOException;

  /** Drops the lock if it has expired; does nothing otherwise. */
  void dropIfOutlived(String path) throws IOException;

  /** Releases this node's own lock; among members of 0.4.0, only if it still holds it. */
  void remove(String path) throws IOException;

  /** Breaks the lock cluster-wide at once, if it still matches the digest. */
  boolean breakLock(String path, String digest) throws IOException;
}
