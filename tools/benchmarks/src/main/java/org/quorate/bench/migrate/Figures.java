package org.quorate.bench.migrate;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * What one mover's migrations of one guest took; medians.
 *
 * @param totalMs from the command to its end
 * @param silenceMs for how long the network heard nothing of the guest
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
   * @param limit of this machine, to stand beside; empty where it could not be measured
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
