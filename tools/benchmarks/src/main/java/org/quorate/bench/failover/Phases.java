package org.quorate.bench.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import org.quorate.lab.demo.Recovery;

/**
 * The phases of one guest's downtime, in milliseconds.
 *
 * @param membershipMs from the fault until a survivor detected the node's loss: Corosync's part
 * @param proofMs until the fence device reported off, or the node's lease expired
 * @param startMs until the new QEMU had started
 * @param bootMs until the guest had written to its disk: the guest's own part
 */
record Phases(long membershipMs, long proofMs, long startMs, long bootMs) {
  /** A column of the table, with its target time. */
  private record Column(String name, ToLongFunction<Phases> value, String aim) {}

  private static List<Column> columns(Setting setting) {
    return List.of(
        new Column("membership changed", Phases::membershipMs, setting.membershipAim()),
        new Column("proven off", Phases::proofMs, setting.proofAim()),
        new Column("QEMU started", Phases::startMs, "0.15 s"),
        new Column("total until restart", Phases::restartMs, setting.restartAim()),
        new Column("total until guest is up", Phases::aliveMs, ""));
  }

  static Phases of(Recovery recovery) {
    return new Phases(
        recovery.lostMs(),
        recovery.provenMs() - recovery.lostMs(),
        recovery.startedMs() - recovery.provenMs(),
        recovery.aliveMs() - recovery.startedMs());
  }

  long restartMs() {
    return membershipMs + proofMs + startMs;
  }

  long aliveMs() {
    return restartMs() + bootMs;
  }

  /** The median, fastest and slowest of each phase, a line each. */
  static List<String> table(List<Phases> all, Setting setting) {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.format(
            Locale.ROOT,
            "%-24s %8s %8s %8s   target (%d failovers, seconds)",
            "",
            "median",
            "fastest",
            "slowest",
            all.size()));
    for (Column column : columns(setting)) {
      long[] sorted = all.stream().mapToLong(column.value()).sorted().toArray();
      lines.add(
          String.format(
                  Locale.ROOT,
                  "%-24s %8.2f %8.2f %8.2f   %s",
                  column.name(),
                  (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2e3,
                  sorted[0] / 1e3,
                  sorted[sorted.length - 1] / 1e3,
                  column.aim())
              .stripTrailing());
    }
    return lines;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "membership %.2f s, proven off +%.2f, QEMU started +%.2f = %.2f s; guest alive +%.2f",
        membershipMs / 1e3,
        proofMs / 1e3,
        startMs / 1e3,
        restartMs() / 1e3,
        bootMs / 1e3);
  }
}
