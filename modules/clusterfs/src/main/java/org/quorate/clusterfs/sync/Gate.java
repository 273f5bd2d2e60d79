package org.quorate.clusterfs.sync;

/**
 * The state that decides whether ordered messages are applied. A group without epochs is always
 * free.
 */
public enum Gate {
  /** Everything is applied as it comes. */
  FREE,
  /** The members have not heard from their leader yet: messages wait. */
  UNDECIDED,
  /** Messages are applied as soon as the leader has confirmed their order. */
  OPEN,
  /** Messages are queued; their senders are answered "unknown" at once. */
  CLOSED
}
