package org.quorate.bench.clusterfs;

import java.time.Duration;
import org.quorate.lab.bare.BareNode;
import org.quorate.lab.process.Waiting;

/** The resident memory of a node's daemon; the target excludes the files themselves. */
final class Memory {
  private static final double MIB = 1 << 20;
  private static final double LIMIT_MIB = 150;

  /** The heap may grow by this multiple of the files' size. */
  private static final double GROWTH_MAX = 2;

  /** Within this time the daemon releases the memory used for loading and synchronizing. */
  private static final Duration REST = Duration.ofSeconds(6);

  private Memory() {}

  static double mib(BareNode node) {
    return node.daemonResidentBytes() / MIB;
  }

  static void rest() {
    Waiting.pause(REST);
  }

  static void report(Report report, String what, BareNode node, double tree) {
    double mib = mib(node);
    double limit = LIMIT_MIB + GROWTH_MAX * tree;
    report.value(what, mib, "MiB", Aim.atMost("RSS", mib, limit, "MiB"));
  }
}
