package org.quorate.update.leader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.ceph.DaemonSafetyCheck;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.Words;
import org.quorate.health.checks.CephCheck;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.checks.LinkCheck;
import org.quorate.health.checks.QuorumChecks;
import org.quorate.health.node.NodeReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** Decides from the health checks whether a node can be taken out of service, and is back in it. */
record Readiness(UpdateContext context, Set<String> ignoredChecks) {
  /** The checks that must be verified, and the findings of each that hold a run up. */
  private static final Map<String, Predicate<Finding>> REQUIRED =
      new TreeMap<>(
          Map.of(
              "quorum", finding -> finding.status() == HealthStatus.CRITICAL,
              "nodes", _ -> true,
              "qdevice", _ -> true,
              "links", LinkCheck::isOutage,
              "storages", _ -> true,
              "space",
                  finding ->
                      finding.status() == HealthStatus.CRITICAL
                          && finding.id().startsWith("space/root:"),
              "ceph", CephCheck::lacksRedundancy,
              "ha",
                  finding ->
                      finding.id().equals("ha/disarmed") || finding.id().startsWith("ha/daemon:")));

  /** The checks that {@code --ignore} can name: the others guard quorum. */
  static final Set<String> IGNORABLE = Set.of("ceph", "links", "space", "storages");

  private List<Message> unhealthy() throws InterruptedException {
    HealthReport report = context.health().current();
    List<Message> problems = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    REQUIRED.forEach((name, blocks) ->
        report
            .check(name)
            .filter(_ -> !ignoredChecks.contains(name))
            .map(HealthReport.Entry::outcome)
            .ifPresent(outcome -> {
              outcome.findings().stream()
                  .filter(blocks)
                  .forEach(finding -> problems.add(finding.title()));
              if (outcome.failed() || !outcome.unchecked().isEmpty()) {
                unknown.add(name);
              }
            }));
    return problems.isEmpty() && !unknown.isEmpty()
        ? List.of(
            Message.of(
                "update.checks-unknown",
                "health checks without a result: {checks}",
                Words.listed(unknown)))
        : problems;
  }

  List<Message> obstacles(NodeName node) throws IOException, InterruptedException {
    List<Message> obstacles = new ArrayList<>(unhealthy());
    ClusterFacts cluster = context.cluster();
    if (!obstacles.isEmpty()) {
      return obstacles;
    }
    if (cluster.nodes().size() > 1 && !new QuorumChecks(cluster).canSpare(node)) {
      obstacles.add(
          Message.of(
              "update.needed-for-quorum",
              "the other nodes have no quorum without node {node}: add a node or a QDevice",
              node));
    }
    if (!ignoredChecks.contains("ceph")) {
      new DaemonSafetyCheck(context.ceph())
          .withoutNode(node)
          .ifPresent(why ->
              obstacles.add(
                  Message.of(
                      "update.needed-for-ceph", "Ceph needs node {node}: {reason}", node, why)));
    }
    PublishedStatus published = new PublishedStatus(cluster.view());
    for (NodeName any : cluster.members()) {
      if (published.tasks(any).stream()
          .anyMatch(task -> "vzdump".equals(task.get("type")) && !task.containsKey("endtime"))) {
        obstacles.add(
            Message.of("update.backup-running", "a backup is running on node {node}", any));
      }
    }
    return obstacles;
  }

  List<Message> defects(NodeName node) throws InterruptedException {
    NodeReport report = context.cluster().reporting().reports().get(node);
    if (report == null) {
      return List.of(Message.of("update.wait.report", "the node to report"));
    }
    if (!report.installedVersion().equals(Optional.of(report.runningVersion()))) {
      return List.of(
          Message.of(
              "update.wait.new-version", "quorate-api to restart with the installed version"));
    }
    return unhealthy();
  }
}
