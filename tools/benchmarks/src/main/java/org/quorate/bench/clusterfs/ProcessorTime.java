package org.quorate.bench.clusterfs;

import java.time.Duration;
import java.util.List;
import org.quorate.bench.node.Measure;
import org.quorate.lab.bare.BareCluster;
import org.quorate.lab.bare.BareNode;

/** The processor time that the daemons take for a change, without Corosync and the writers. */
final class ProcessorTime {
  private ProcessorTime() {}

  /** One writer's changes, then eight writers', each a write of 1 kB in place. */
  static void report(Report report, BareCluster nodes, double seconds) {
    report.say("");
    report.say("daemon CPU time per change");
    for (String writers : List.of("one", "many")) {
      Duration firstBefore = of(nodes.node(1));
      Duration otherBefore = of(nodes.node(2));
      Measure measure =
          Client.start(nodes.node(1), writers, seconds, ClusterFsBench.MOUNT).result().getFirst();
      long changes = Math.max(1, measure.operations());
      say(report, measure, "the writing node", of(nodes.node(1)).minus(firstBefore), changes);
      say(report, measure, "another node", of(nodes.node(2)).minus(otherBefore), changes);
    }
  }

  private static void say(Report report, Measure measure, String where, Duration took, long of) {
    report.value(
        "%s, writers: %d".formatted(where, measure.writers()),
        took.toNanos() / 1e6 / of,
        "ms",
        null);
  }

  private static Duration of(BareNode node) {
    return ProcessHandle.of(node.daemonPid())
        .flatMap(daemon -> daemon.info().totalCpuDuration())
        .orElse(Duration.ZERO);
  }
}
