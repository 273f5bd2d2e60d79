package org.quorate.cli.pvecm;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.api.overview.ClusterStatusRow;
import org.quorate.api.overview.FileNoticeRow;
import org.quorate.cluster.clock.ClockReport;
import org.quorate.cluster.history.ClusterFsReport;
import org.quorate.cluster.history.ClusterFsReport.DiscardedMergeRow;
import org.quorate.health.HealthAnswer;
import org.quorate.model.json.JsonData;

/**
 * The status of quorate-clusterfs at the end of {@code pvecm status}: the durability of changes,
 * and the changes that merges discarded on this node.
 */
public final class ConfigurationText {
  private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");

  private ConfigurationText() {}

  /** Empty when there is nothing, or quorate-clusterfs does not answer. */
  static String of(CommandSession session) {
    return ask(session, "/nodes/" + session.node() + "/quorate/clusterfs", Map.of())
        .map(answer -> JsonData.read(answer, ClusterFsReport.class))
        .map(status ->
            section(status)
                + space(session, status)
                + clocks(session)
                + unapplied(session)
                + notices(session))
        .orElse("");
  }

  private static Optional<Object> ask(
      CommandSession session, String path, Map<String, String> parameters) {
    try {
      return Optional.ofNullable(session.calls().call(Verb.GET, path, parameters));
    } catch (ApiException away) {
      return Optional.empty();
    }
  }

  private static <T> Stream<T> rows(CommandSession session, String path, Class<T> type) {
    return ask(session, path, Map.of()).stream()
        .flatMap(answer -> JsonData.readList(answer, type).stream());
  }

  /** Empty without lines. */
  private static String titled(String title, Stream<String> lines) {
    String text = lines.map(line -> line + "\n").collect(Collectors.joining());
    return text.isEmpty() ? "" : "\n" + title + "\n" + "-".repeat(title.length()) + "\n" + text;
  }

  /** The nodes whose database is short of disk space. */
  private static String space(CommandSession session, ClusterFsReport status) {
    Map<String, String> warnings = new TreeMap<>();
    rows(session, "/cluster/status", ClusterStatusRow.class)
        .filter(node -> node.spaceWarning() != null)
        .forEach(node -> warnings.put(node.name(), String.valueOf(node.spaceWarning())));
    // This is newer than what the node has published.
    status.space().ifPresent(own -> warnings.put(status.node(), own.warning()));
    warnings.values().removeIf(""::equals);
    return titled(
        "Disk space",
        warnings.entrySet().stream()
            .map(node -> "warning: " + node.getKey() + ": " + node.getValue()));
  }

  /** The findings of the health check {@code applied}. */
  private static String unapplied(CommandSession session) {
    return titled(
        "Not in effect",
        ask(session, "/cluster/quorate/health", Map.of("check", "applied"))
            .map(answer -> JsonData.read(answer, HealthAnswer.class).findings())
            .stream()
            .flatMap(List::stream)
            .map(finding ->
                "%s: %s\n  %s"
                    .formatted(JsonData.of(finding.status()), finding.title(), finding.remedy())));
  }

  private static String clocks(CommandSession session) {
    return titled(
        "Clocks",
        ask(session, "/nodes/" + session.node() + "/quorate/clock", Map.of()).stream()
            .flatMap(answer -> JsonData.read(answer, ClockReport.class).findings().stream())
            .map(finding -> finding.level() + ": " + finding.text()));
  }

  /** Lines of configuration files that have no effect, or were read with a guess. */
  private static String notices(CommandSession session) {
    return titled(
        "Configuration notices",
        rows(session, "/cluster/quorate/notices", FileNoticeRow.class)
            .map(notice ->
                notice.file()
                    + (notice.line() == 0 ? "" : " line " + notice.line())
                    + ": "
                    + notice.reason()));
  }

  private static String section(ClusterFsReport status) {
    StringBuilder out = new StringBuilder("\nConfiguration (/etc/pve)\n------------------------\n");
    out.append("Changes:          ").append(promise(status)).append('\n');
    unresponsive(status)
        .ifPresent(line -> out.append("Not responding:   ").append(line).append('\n'));
    return out + titled("Discarded changes", discarded(status).stream());
  }

  /**
   * The current durability guarantee, from the response of {@code /nodes/NODE/quorate/clusterfs}.
   */
  public static String promise(ClusterFsReport status) {
    String because = status.because();
    if (!status.writable()) {
      return "refused: " + because;
    }
    if (!status.majority()) {
      return "acknowledged once written to the local disk, as with pmxcfs: " + because;
    }
    return status.epoch() > 0
        ? "acknowledged once the nodes of a quorum have them on disk (epoch " + status.epoch() + ")"
        : "acknowledged once written to disk";
  }

  /** The members that have a vote but store no changes, from the same response. */
  public static Optional<String> unresponsive(ClusterFsReport status) {
    return !status.unresponsive().isEmpty()
        ? Optional.of(
            String.join(", ", status.unresponsive())
                + " (counts as failed; Corosync's figures still include its vote)")
        : Optional.empty();
  }

  /** One line per merge, from the response of {@code /nodes/NODE/quorate/clusterfs}. */
  public static List<String> discarded(ClusterFsReport status) {
    return status.discarded().stream().map(ConfigurationText::line).toList();
  }

  private static String line(DiscardedMergeRow merge) {

    return merge.changes()
        + " at "
        + TIME.withZone(ZoneId.systemDefault()).format(Instant.ofEpochSecond(merge.time()))
        + (!merge.notice().isEmpty() ? ": " + merge.notice() : ", see " + merge.directory());
  }
}
