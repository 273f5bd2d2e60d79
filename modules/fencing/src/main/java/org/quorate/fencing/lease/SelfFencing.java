package org.quorate.fencing.lease;

/** What a node tells another that has lost it from the membership, and asks over any network. */
public enum SelfFencing {
  /** It promises nothing. */
  NONE,
  /** Its lease is running out, and it will then hold its HA guests. */
  PENDING,
  /**
   * Its HA guests are proven held or ended, and it accepts no lease from a refresh that began
   * before this answer.
   */
  DONE;

  /** How often a missing node is asked. */
  public static final long ASK_EVERY_MS = 250;

  /** How long after its question an answer shows that the node is alive. */
  public static final long VALID_MS = 2_000;
}
