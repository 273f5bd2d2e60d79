package org.quorate.testing.property;

import java.util.List;
import java.util.SplittableRandom;

/** The source of all decisions that generators make for one try. */
public final class Choices {
  /**
   * One in this many random tries combines edge cases only; in the others, one in this many values
   * is an edge case.
   */
  private static final int EDGE_CASE_ODDS = 20;

  private static final int NO_SWEEP = -1;

  private final SplittableRandom random;
  private final int sweepRound;
  private final boolean onlyEdgeCases;

  /** The longest list of edge cases offered so far; raised by {@link #edgeCase}. */
  private int mostEdgeCases;

  private Choices(SplittableRandom random, int sweepRound, boolean onlyEdgeCases) {
    this.random = random;
    this.sweepRound = sweepRound;
    this.onlyEdgeCases = onlyEdgeCases;
  }

  /** Random values, with some edge cases among them. */
  static Choices random(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    return new Choices(random, NO_SWEEP, random.nextInt(EDGE_CASE_ODDS) == 0);
  }

  /** Round n of the sweep, in which each generator returns its nth edge case. */
  static Choices sweep(long seed, int round) {
    return new Choices(new SplittableRandom(seed), round, true);
  }

  /** For a generator that needs another value than the one it got; a sweep would repeat it. */
  Choices retry() {
    return new Choices(random, NO_SWEEP, false);
  }

  SplittableRandom random() {
    return random;
  }

  boolean isSweep() {
    return sweepRound != NO_SWEEP;
  }

  /** Whether the next value is to be an edge case. */
  boolean wantsEdgeCase() {
    return onlyEdgeCases || random.nextInt(EDGE_CASE_ODDS) == 0;
  }

  /** One of the values: each in turn during the sweep, else any. */
  <T> T edgeCase(List<T> values) {
    mostEdgeCases = Math.max(mostEdgeCases, values.size());
    return values.get(isSweep() ? sweepRound % values.size() : random.nextInt(values.size()));
  }

  /** The number of sweep rounds that the generators called so far need. */
  int sweepRounds() {
    return mostEdgeCases;
  }
}
