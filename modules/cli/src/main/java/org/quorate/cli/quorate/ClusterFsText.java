package org.quorate.cli.quorate;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.pvecm.ConfigurationText;
import org.quorate.cluster.history.ClusterFsReport;
import org.quorate.cluster.history.ClusterFsReport.DatabaseSpaceRow;
import org.quorate.model.json.JsonData;
import picocli.CommandLine.ParseResult;

/** {@code quorate clusterfs status} as text. */
final class ClusterFsText {
  private static final int WIDTH = 16;

  private ClusterFsText() {}

  static int status(CommandSession session, @Nullable Object answer, ParseResult parsed) {
    if (answer != null) {
      ClusterFsReport status = JsonData.read(answer, ClusterFsReport.class);
      line(session, "Node", node(status));
      ConfigurationText.unresponsive(status)
          .ifPresent(nodes -> line(session, "Not responding", nodes));
      line(session, "Tree", "version " + status.version());
      String time = " in the last " + duration(status.seconds());
      line(
          session,
          "Database",
          status.transactions()
              + " transactions with "
              + bytes(status.rowBytes())
              + " of data"
              + time);
      line(
          session,
          "Commit latency",
          "%s (median), %s (99th percentile)"
              .formatted(millis(status.p50Micros()), millis(status.p99Micros())));
      long disk = status.diskBytes();
      line(
          session,
          "Disk",
          disk < 0 ? "not reported by the kernel" : bytes(disk) + " written by the daemon" + time);
      status.space().ifPresent(space -> space(session, space));
      List<String> discarded = ConfigurationText.discarded(status);
      line(session, "Discarded", discarded.isEmpty() ? "nothing" : String.join("; ", discarded));
    }
    return 0;
  }

  private static void space(CommandSession session, DatabaseSpaceRow space) {
    line(session, "Free space", bytes(space.freeBytes()) + " of " + bytes(space.totalBytes()));
    line(
        session,
        "Reserve",
        space.noReserve() instanceof String why && !why.isEmpty()
            ? "none: " + why
            : "%s, of which %s for growth"
                .formatted(bytes(space.reserveBytes()), bytes(space.growthBytes())));
    if (space.warning() instanceof String warning && !warning.isEmpty()) {
      line(session, "Warning", warning);
    }
  }

  private static void line(CommandSession session, String name, String text) {
    session.out().println(name + " ".repeat(WIDTH - name.length()) + text);
  }

  private static String node(ClusterFsReport status) {
    String cluster = status.cluster();
    return status.node()
        + (cluster.isEmpty() ? ", standalone" : " of " + cluster)
        + (status.quorate() ? ", quorate" : ", without quorum")
        + (status.synced() ? ", in sync" : ", not in sync")
        + (status.foreign() ? ", with a pmxcfs node in the cluster" : "");
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1f ms", micros / 1000.0);
  }

  private static String duration(long seconds) {
    return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
  }

  private static String bytes(long bytes) {
    if (bytes < 10_000) {
      return bytes + " B";
    }
    return bytes < 10_000_000
        ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
        : String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }
}
