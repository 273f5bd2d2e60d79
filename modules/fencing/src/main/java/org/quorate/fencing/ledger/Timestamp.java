package org.quorate.fencing.ledger;

/**
 * One instant on both clocks of the observing node.
 *
 * @param monotonicMs used for decisions; never jumps, but is meaningless on another node or after a
 *     restart
 * @param wallMs milliseconds since 1970, for display only
 */
public record Timestamp(long monotonicMs, long wallMs) {
  /** Milliseconds from an earlier moment of the same daemon to this one. */
  public long since(Timestamp earlier) {
    return monotonicMs - earlier.monotonicMs;
  }
}
