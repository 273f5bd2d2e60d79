package org.quorate.bench.ceph;

import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The table of {@code ./bench ceph}. */
final class Report {
  private static final long FAILOVER_TARGET_MS = 15_000;
  private static final long STALL_TARGET_MS = 13_000;
  private static final String ROW = "%-34s %10s %7s %9s %8s %7s %7s %11s %12s";

  private Report() {}

  static String header() {
    return ROW.formatted(
        "seconds after the fault",
        "membership",
        "fenced",
        "monitors",
        "OSD down",
        "peered",
        "QEMU",
        "first write",
        "without boot");
  }

  static String row(Outage outage) {
    return ROW.formatted(
        outage.title(),
        seconds(outage.membership()),
        seconds(outage.proof()),
        seconds(outage.quorum()),
        seconds(outage.osdDown()),
        seconds(outage.peered()),
        seconds(outage.started()),
        seconds(outage.firstWrite()),
        seconds(outage.withoutBoot()));
  }

  /** The median of the runs, compared with the peer's time and the target. */
  static String summary(List<Outage> runs, List<Outage> peers) {
    return summary(
        "fault to first write, boot not counted",
        Outage::withoutBoot,
        FAILOVER_TARGET_MS,
        runs,
        peers);
  }

  /** The same for the guests of the other nodes, after the loss of a node that is not fenced. */
  static String stall(List<Outage> runs, List<Outage> peers) {
    return summary(
        "no HA guest, until the others write again", Outage::peered, STALL_TARGET_MS, runs, peers);
  }

  private static String summary(
      String title,
      ToLongFunction<Outage> time,
      long targetMs,
      List<Outage> runs,
      List<Outage> peers) {
    long[] sorted = runs.stream().mapToLong(time).sorted().toArray();
    long median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    String own =
        "%s: %s s (%s to %s)"
            .formatted(
                title, seconds(median), seconds(sorted[0]), seconds(sorted[sorted.length - 1]));
    Stream<String> compared =
        peers.stream()
            .map(peer ->
                String.format(
                    Locale.ROOT,
                    "Ceph alone: %s s; ratio %.2f",
                    seconds(time.applyAsLong(peer)),
                    (double) median / time.applyAsLong(peer)));
    String target =
        "target %d s: %s".formatted(targetMs / 1000, median <= targetMs ? "met" : "missed");
    return Stream.of(Stream.of(own), compared, Stream.of(target))
        .flatMap(part -> part)
        .collect(Collectors.joining("; "));
  }

  private static String seconds(OptionalLong ms) {
    return ms.isPresent() ? seconds(ms.getAsLong()) : "-";
  }

  static String seconds(long ms) {
    return String.format(Locale.ROOT, "%.1f", ms / 1e3);
  }
}
