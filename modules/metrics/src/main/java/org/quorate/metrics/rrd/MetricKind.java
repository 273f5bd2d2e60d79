package org.quorate.metrics.rrd;

import java.util.List;
import java.util.Set;

/** What has a history, and the figures of it, in the order in which files have them. */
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

  /** Bytes since a start; kept are bytes in a second. */
  private static final Set<String> COUNTERS = Set.of("netin", "netout", "diskread", "diskwrite");

  private final List<String> metrics;

  MetricKind(String... metrics) {
    this.metrics = List.of(metrics);
  }

  public List<String> metrics() {
    return metrics;
  }

  /** Whether it only grows, until it starts anew. */
  static boolean isCounter(String figure) {
    return COUNTERS.contains(figure);
  }
}
