package org.quorate.remote.ownership;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** Limits the counters that another cluster sends. */
final class Generations {
  /** Far below what a claim's file can hold, so that this cluster can always count on. */
  private static final long MAX = 1L << 48;

  private Generations() {}

  static long checked(long generation) {
    if (generation < 0 || generation > MAX) {
      throw new InvalidInput(
          Message.of(
              "ownership.invalid-generation",
              "generation {generation} is outside the range 0 to {max}",
              generation,
              MAX));
    }
    return generation;
  }
}
