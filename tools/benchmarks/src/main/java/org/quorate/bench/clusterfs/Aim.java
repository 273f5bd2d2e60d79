package org.quorate.bench.clusterfs;

import java.util.Locale;
import org.quorate.bench.node.Measure;

/** A performance target and whether it was met; reported, but never asserted by a test. */
record Aim(String text, boolean reached) {
  private static final double SHARE_OF_ONE = 0.13;
  private static final double SHARE_OF_MANY = 0.05;
  private static final double READS = 18_000;

  /**
   * The rates are ample, and must not fall below those on the benchmarks page.
   *
   * @param shareOfCpg 0 if it is unknown
   */
  static Aim of(Measure measure, double shareOfCpg) {
    if (measure.what().equals("read")) {
      return new Aim(String.format(Locale.ROOT, ">= %.0f/s", READS), measure.perSecond() >= READS);
    }
    double wanted = measure.writers() == 1 ? SHARE_OF_ONE : SHARE_OF_MANY;
    return new Aim(">= " + wanted + " of CPG", shareOfCpg >= wanted);
  }

  static Aim atMost(String what, double value, double limit, String unit) {
    return new Aim(String.format(Locale.ROOT, "%s <= %.1f %s", what, limit, unit), value <= limit);
  }

  String verdict() {
    return (reached ? "PASS  " : "MISS  ") + text;
  }
}
