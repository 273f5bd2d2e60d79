package org.quorate.fencing.ledger;

/**
 * The state of Corosync's links to a node when it was found missing. Links are marked down sooner
 * than a member is dropped, so no link reaches a node that has lost power by then.
 */
public enum LinkReachability {
  /** No link reached it: the next membership will not have it either. */
  NONE,
  /**
   * A link reached it: its Corosync stopped cleanly, as for a restart, or it will be back shortly.
   */
  SOME,
  /** The link state could not be determined. */
  UNKNOWN
}
