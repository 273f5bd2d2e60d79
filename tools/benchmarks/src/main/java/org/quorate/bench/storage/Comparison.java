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
    double most = median(theirs) * FACTOR + ALLOWANCE_MS;
    boolean reached = median(ours) <= most;
    out.printf(
        "%-34s %10.0f %10.0f %10.0f   %s%n",
        what, median(ours), median(theirs), most, reached ? "met" : "missed");
    if (!later.isEmpty()) {
      out.printf("%-34s %10.0f%n", "  " + later, median(after));
    }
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
