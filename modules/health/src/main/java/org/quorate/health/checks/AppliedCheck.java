package org.quorate.health.checks;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.quorate.cluster.drift.Drift;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.node.NodeReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/** The check {@code applied}: what is configured or installed is also in effect. */
public record AppliedCheck(ClusterFacts cluster) {
  private static final String SHARED_ID = "applied/corosync.conf";

  /** Time to restart Corosync on each node, or to review network changes. */
  private static final Duration MANUAL_CHANGE = Duration.ofHours(1);

  public CheckOutcome run() {
    SortedMap<NodeName, List<Drift>> reported = cluster.reported(NodeReport::drift);
    // Every node reports a fault of the cluster's file.
    Map<String, Finding> findings = new LinkedHashMap<>();
    reported.forEach((node, drifts) ->
        drifts.stream()
            .map(drift -> finding(node, drift))
            .forEach(finding -> findings.putIfAbsent(finding.id(), finding)));
    return CheckOutcome.of(
            Message.of(
                "health.applied.ok",
                "the saved configuration and the installed programs are in effect"),
            List.copyOf(findings.values()))
        .without(cluster.except(reported.keySet()));
  }

  private static Finding finding(NodeName node, Drift drift) {
    String detail = drift.detail().text();
    Message copy =
        Message.of(
            "remedy.applied.copy",
            "If /etc/pve/corosync.conf is correct, run 'cp /etc/pve/corosync.conf /etc/corosync/corosync.conf' on that node.");
    return switch (drift.kind()) {
      case SHARED_INVALID ->
          Finding.warning(
              SHARED_ID,
              Message.of(
                  "finding.applied.invalid",
                  "/etc/pve/corosync.conf is not applied, because Corosync could not start with it on node {node}: {reason}",
                  node,
                  drift.detail()),
              Message.of(
                  "remedy.applied.invalid",
                  "Correct the file, and increment its config_version. See 'quorate history corosync.conf --diff'."));
      case SHARED_MISSING ->
          Finding.warning(
              SHARED_ID,
              Message.of("finding.applied.missing", "the file /etc/pve/corosync.conf is missing"),
              Message.of(
                  "remedy.applied.missing",
                  "Run 'cp /etc/corosync/corosync.conf /etc/pve/corosync.conf'."));
      case SHARED_OLDER ->
          Finding.warning(
              SHARED_ID,
              Message.of(
                  "finding.applied.older",
                  "/etc/pve/corosync.conf is not applied, because the copy on node {node} has the higher config_version {version}",
                  node,
                  detail),
              Message.of(
                  "remedy.applied.older",
                  "Compare it with /etc/corosync/corosync.conf on that node, and save it with a config_version above {version}.",
                  detail));
      case LOCAL_INVALID ->
          Finding.critical(
                  "applied/copy:" + node,
                  Message.of(
                      "finding.applied.copy.invalid",
                      "node {node} cannot rejoin the cluster with its /etc/corosync/corosync.conf after a restart: {reason}",
                      node,
                      drift.detail()),
                  copy)
              .about(Finding.NODE, node);
      case LOCAL_DIFFERS ->
          Finding.warning(
                  "applied/copy:" + node,
                  Message.of(
                      "finding.applied.copy.differs",
                      "the copy /etc/corosync/corosync.conf on node {node} differs from /etc/pve/corosync.conf",
                      node),
                  copy)
              .about(Finding.NODE, node)
              .causedBy("space/root:" + node);
      case NOT_LOADED ->
          Finding.warning(
                  "applied/corosync:" + node,
                  Message.of(
                      "finding.applied.not-loaded",
                      "Corosync on node {node} runs with other settings than its corosync.conf: {settings}",
                      node,
                      drift.detail()),
                  Message.of(
                      "remedy.applied.not-loaded",
                      "Run 'corosync-cfgtool -R'. If the difference remains, undo the change or restart Corosync. See 'journalctl -u corosync' on that node."))
              .about(Finding.NODE, node)
              .notifiedAfter(MANUAL_CHANGE);
      case UNTESTED ->
          Finding.warning(
                  "applied/test:" + node,
                  Message.of(
                      "finding.applied.untested",
                      "node {node} cannot apply changes of corosync.conf: {reason}",
                      node,
                      drift.detail()),
                  Message.of("remedy.applied.untested", "Run 'corosync -t' on that node."))
              .about(Finding.NODE, node);
      case NETWORK ->
          Finding.warning(
                  "applied/network:" + node,
                  Message.of(
                      "finding.applied.network", "node {node} has pending network changes", node),
                  Message.of(
                      "remedy.applied.network",
                      "Apply them with 'pvesh set /nodes/{node}/network', or discard them with 'pvesh delete /nodes/{node}/network'.",
                      node))
              .about(Finding.NODE, node)
              .notifiedAfter(MANUAL_CHANGE);
      case DAEMONS ->
          Finding.warning(
                  "applied/daemons:" + node,
                  Message.of(
                      "finding.applied.daemons",
                      "node {node} runs older programs than are installed: {daemons}",
                      node,
                      detail.replace(" ", ", ")),
                  Message.of(
                      "remedy.applied.daemons",
                      "Run 'systemctl restart {daemons}' on that node.",
                      detail))
              .about(Finding.NODE, node)
              .causedBy("versions/reboot:" + node)
              .notifiedAfter(HostChecks.UPDATE_TIME);
    };
  }
}
