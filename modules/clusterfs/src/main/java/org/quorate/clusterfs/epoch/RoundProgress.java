package org.quorate.clusterfs.epoch;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;

/**
 * This node's progress in the current round; replaced by {@link #NONE} when the membership changes.
 * Immutable; {@link Epochs} holds the current value.
 *
 * @param round the round's agreed result; empty until all members have sent their history, and with
 *     foreign nodes
 * @param leading this node's leader state; empty on other members
 * @param foreign node ids of members without epoch support; with any of them there is no round
 * @param entered this node has the leader's tree, and the epoch is in its record
 * @param open the leader's last decision was OPEN, so changes are applied in order
 * @param position how many of the epoch's changes this node has applied
 * @param said this node's last acknowledgement; it was sent if other members were waiting for it
 */
record RoundProgress(
    Optional<Round> round,
    Optional<EpochLeader> leading,
    SortedSet<Integer> foreign,
    boolean entered,
    boolean open,
    long position,
    Optional<Ack> said) {

  /** The members have not sent their history yet, or there are none. */
  static final RoundProgress NONE =
      new RoundProgress(
          Optional.empty(),
          Optional.empty(),
          Collections.emptySortedSet(),
          false,
          false,
          0,
          Optional.empty());

  static RoundProgress of(Round round, Optional<EpochLeader> leading) {
    return new RoundProgress(
        Optional.of(round), leading, NONE.foreign, false, false, 0, Optional.empty());
  }

  static RoundProgress beside(SortedSet<Integer> foreign) {
    return new RoundProgress(
        Optional.empty(), Optional.empty(), foreign, false, false, 0, Optional.empty());
  }

  RoundProgress opened() {
    return new RoundProgress(round, leading, foreign, true, true, position, said);
  }

  RoundProgress closed() {
    return new RoundProgress(round, leading, foreign, entered, false, position, said);
  }

  RoundProgress applying() {
    return new RoundProgress(round, leading, foreign, entered, open, position + 1, said);
  }

  RoundProgress saying(Ack ack) {
    return new RoundProgress(round, leading, foreign, entered, open, position, Optional.of(ack));
  }
}
