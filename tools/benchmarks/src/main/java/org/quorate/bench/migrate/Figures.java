package org.quorate.bench.migrate;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The median results of one tool's migrations of one guest.
 *
 * @param totalMs from the command to its completion
 * @param silenceMs the downtime observed on the network
 */
record Figures(String mover, double totalMs, double silenceMs) {
  static Figures of(String mover, double[] totalsMs, double[] silencesMs) {
    return new Figures(mover, median(totalsMs), median(silencesMs));
  }

  static double median(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /**
   * One row.
   *
   * @param limit this machine's baseline, for comparison; empty if it could not be measured
   */
  String row(Optional<Figures> limit) {
    String own = String.format(Locale.ROOT, "  %-16s %7.0f ms", mover, totalMs);
    return limit
        .map(
            least ->
                String.format(
                    Locale.ROOT,
                    "%s  %+7.0f ms  x%-5.1f %7.0f ms  %+6.0f ms",
                    own,
                    totalMs - least.totalMs,
                    totalMs / least.totalMs,
                    silenceMs,
                    silenceMs - least.silenceMs))
        .orElseGet(() -> String.format(Locale.ROOT, "%s  %28.0f ms", own, silenceMs));
  }
}
