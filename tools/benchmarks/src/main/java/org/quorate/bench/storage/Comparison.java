package org.quorate.bench.storage;

import java.io.PrintStream;
import java.util.Arrays;

/**
 * The same work done twice: by Quorate, and by the programs that it uses, without anything else.
 */
record Comparison(String what, Work quorate, Work bare) {
  /** The allowed overhead, in addition to 10 % of the bare time. */
  private static final double ALLOWANCE_MS = 300;

  private static final double FACTOR = 1.1;
  private static final double NANOS = 1e6;

  /** The work to time. */
  interface Work {
    void run(int round) throws Exception;
  }

  /**
   * Alternates between both, so that other load affects them equally, and prints the medians.
   *
   * @return whether Quorate was fast enough
   */
  boolean measure(int rounds, PrintStream out) throws Exception {
    return measure(rounds, out, "", round -> {});
  }

  /**
   * The same for work with a background part, which must not slow the next measurement.
   *
   * @param later describes that part, for a separate line
   * @param rest waits for it
   */
  boolean measure(int rounds, PrintStream out, String later, Work rest) throws Exception {
    double[] after = new double[rounds];
    double[] ours = new double[rounds];
    double[] theirs = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      // Pending writes of the first would slow the second.
      if (round % 2 == 0) {
        theirs[round] = time(bare, round);
      }
      ours[round] = time(quorate, round);
      after[round] = time(rest, round);
      if (round % 2 != 0) {
        theirs[round] = time(bare, round);
      }
    }
    boolean reached = report(out, ours, theirs, median(theirs) * FACTOR + ALLOWANCE_MS);
    if (!later.isEmpty()) {
      out.printf("%-34s %10.0f%n", "  " + later, median(after));
    }
    return reached;
  }

  /**
   * The same for a target that is a share of the bare speed, without an allowance.
   *
   * @param cleanUp runs after each measurement, and is not timed
   */
  boolean measureSpeed(int rounds, PrintStream out, double share, Work cleanUp) throws Exception {
    double[] ours = new double[rounds];
    double[] theirs = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      theirs[round] = time(bare, round);
      cleanUp.run(round);
      ours[round] = time(quorate, round);
      cleanUp.run(round);
    }
    return report(out, ours, theirs, median(theirs) / share);
  }

  private boolean report(PrintStream out, double[] ours, double[] theirs, double mostMs) {
    boolean reached = median(ours) <= mostMs;
    out.printf(
        "%-34s %10.0f %10.0f %10.0f   %s%n",
        what, median(ours), median(theirs), mostMs, reached ? "met" : "missed");
    return reached;
  }

  private static double time(Work work, int round) throws Exception {
    long began = System.nanoTime();
    work.run(round);
    return (System.nanoTime() - began) / NANOS;
  }

  private static double median(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }
}
