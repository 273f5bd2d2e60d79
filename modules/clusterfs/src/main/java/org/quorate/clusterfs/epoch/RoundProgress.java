package org.quorate.clusterfs.epoch;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;

/**
 * The progress of this node in the current round. All of it ends when the membership changes: then
 * {@link #NONE} takes its place. Immutable; {@link Epochs} holds the current one.
 *
 * @param round what the members found out together; empty until all have told their past, and
 *     beside foreign nodes
 * @param leading what this node says as their leader; empty on the others
 * @param foreign node ids of members that know no epochs; with any of them there is no round
 * @param entered this node has the leader's tree, and the epoch is in its record
 * @param open the leader's last word was OPEN: changes are applied, in order
 * @param position how many of the epoch's changes this node has applied
 * @param said what this node last had on disk; the others were told if they waited for it
 */
record RoundProgress(
    Optional<Round> round,
    Optional<EpochLeader> leading,
    SortedSet<Integer> foreign,
    boolean entered,
    boolean open,
    long position,
    Optional<Ack> said) {

  /** The members have not told their past yet, or there are none. */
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
