package org.quorate.corosync.cpg;

/** What is known about a message after {@link Cpg#mcast}. */
public enum SendOutcome {
  /** Corosync has it and delivers it to every member, unless this node's corosync dies first. */
  SENT,
  /**
   * Definitely not sent: flow control or a membership change lasted longer than the retries, or the
   * membership changed between the fragments of a large message.
   */
  BUSY,
  /** May have been sent: the connection broke. The listener receives {@code lost}. */
  LOST
}
