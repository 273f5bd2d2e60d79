package org.quorate.bench.migrate;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The median results of one tool's migrations of one guest.
 *
 * @param totalMs from the command to its completion
 * @param silenceMs the downtime observed on the network
 */
record Figures(String mover, double totalMs, double silenceMs) {
  /** The target: what checks, the handover and the command's start may add to QEMU's own time. */
  private static final double MORE_MAX_MS = 400;

  /** The target: what the handover may add to the peer's silence. */
  private static final double SILENCE_MORE_MAX_MS = 30;

  static Figures of(String mover, double[] totalsMs, double[] silencesMs) {
    return new Figures(mover, median(totalsMs), median(silencesMs));
  }

  static double median(double[] values) {
    double[] sorted = values.clone();
    Arrays.sort(sorted);
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }

  /** The lines that compare these figures with their targets, which the fastest peer sets. */
  List<String> againstFastest(List<Figures> peers) {
    return peers.stream()
        .min(Comparator.comparingDouble(Figures::totalMs))
        .map(peer ->
            List.of(
                compared("total", Figures::totalMs, peer, 0),
                compared("silence", Figures::silenceMs, peer, SILENCE_MORE_MAX_MS)))
        .orElse(List.of());
  }

  /** The line that compares this total time with its target, which is a little above the limit. */
  String totalAgainst(Figures limit) {
    return compared("total", Figures::totalMs, limit, MORE_MAX_MS);
  }

  private String compared(
      String what, ToDoubleFunction<Figures> figure, Figures other, double moreMaxMs) {
    double ownMs = figure.applyAsDouble(this);
    double otherMs = figure.applyAsDouble(other);
    return String.format(
        Locale.ROOT,
        "  %s: %.0f ms, %s %.0f ms, ratio %.2f, %+.0f ms; target at most %+.0f ms: %s",
        what,
        ownMs,
        other.mover,
        otherMs,
        ownMs / otherMs,
        ownMs - otherMs,
        moreMaxMs,
        verdict(ownMs - otherMs <= moreMaxMs));
  }

  private static String verdict(boolean met) {
    return met ? "met" : "MISSED";
  }

  /**
   * One row.
   *
   * @param limit this machine's baseline, for comparison; empty if it could not be measured
   */
  String row(Optional<Figures> limit) {
    String own = String.format(Locale.ROOT, "  %-16s %7.0f ms", mover, totalMs);
    return limit
        .map(least ->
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
