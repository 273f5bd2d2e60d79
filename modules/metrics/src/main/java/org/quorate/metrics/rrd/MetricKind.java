package org.quorate.metrics.rrd;

import java.util.List;
import java.util.Set;

/** The object types that have a history, and their metrics in file order. */
public enum MetricKind {
  NODE(
      "cpu",
      "maxcpu",
      "iowait",
      "loadavg",
      "memtotal",
      "memused",
      "swaptotal",
      "swapused",
      "roottotal",
      "rootused",
      "netin",
      "netout"),
  GUEST(
      "cpu",
      "maxcpu",
      "mem",
      "maxmem",
      "disk",
      "maxdisk",
      "netin",
      "netout",
      "diskread",
      "diskwrite"),
  STORAGE("total", "used");

  /** Cumulative byte counters, which are stored as bytes per second. */
  private static final Set<String> COUNTERS = Set.of("netin", "netout", "diskread", "diskwrite");

  private final List<String> metrics;

  MetricKind(String... metrics) {
    this.metrics = List.of(metrics);
  }

  public List<String> metrics() {
    return metrics;
  }

  /** Whether the metric only increases until it is reset. */
  static boolean isCounter(String figure) {
    return COUNTERS.contains(figure);
  }
}
