package org.quorate.fencing.ledger;

/**
 * What Corosync's links told of a node when it was missed. A link is given up sooner than a member,
 * so that a node which lost power is reached by none by then.
 */
public enum LinkReachability {
  /** No link reached it: the next membership will not have it either. */
  NONE,
  /**
   * A link reached it: its Corosync ended in order, as for a restart, or it is back in a moment.
   */
  SOME,
  /** Nobody could tell. */
  UNKNOWN
}
