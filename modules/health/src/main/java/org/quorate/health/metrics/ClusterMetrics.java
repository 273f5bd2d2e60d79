package org.quorate.health.metrics;

import java.io.IOException;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.quorate.backup.job.BackupCoverage;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.cluster.status.ReportedNode;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.Values;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.backup.BackupRecord;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.checks.LinkCheck;
import org.quorate.health.checks.QuorumChecks;
import org.quorate.health.events.IncidentLoop;
import org.quorate.health.incident.Incident;
import org.quorate.health.incident.IncidentText;
import org.quorate.health.incident.Incidents;
import org.quorate.health.node.NodeReport;
import org.quorate.health.run.HealthMonitor;
import org.quorate.metrics.prometheus.Exposition;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.StoredTimes;
import org.quorate.model.VmId;
import org.quorate.tree.StoredGuest;

/**
 * The page {@code /metrics}. Every node describes the whole cluster; one without quorum describes
 * only that and its held guests, because its other data may be outdated.
 *
 * @param version the row of {@code /version}
 */
public record ClusterMetrics(
    ClusterFacts cluster,
    HealthMonitor monitor,
    IncidentLoop incidents,
    BackupRecords backups,
    Callable<BackupCoverage> backupJobs,
    ApiRelease version) {
  private static final StoredGuest.Fact<Optional<VmId>> ONBOOT =
      guest -> Optional.of(guest.id()).filter(_ -> guest.config().flag("onboot"));

  private static final Function<Map<ServiceId, ServiceRecord>, Map<VmId, String>> HA_STATES =
      services -> {
        Map<VmId, String> states = HashMap.newHashMap(services.size());
        services.forEach((sid, service) -> {
          if (VmId.isValid(sid.name())) {
            states.put(VmId.parse(sid.name()), service.state().text());
          }
        });
        return states;
      };

  /** The labels of {@code pve_version_info}. */
  public record ApiRelease(String release, String repoid, String version) {}

  /**
   * @param shown whether the caller may see an object, given by the labels of {@link Finding}
   */
  public Exposition collect(Predicate<Map<String, String>> shown) throws Exception {
    Exposition out = new Exposition();
    ClusterInfo info = cluster.info();
    HealthReport report = monitor.scraped();
    out.gauge(
        "pve_version_info",
        "The version of the API.",
        1,
        "release",
        version.release(),
        "repoid",
        version.repoid(),
        "version",
        version.version());
    if (info.clustered()) {
      String id = "cluster/" + info.cluster();
      new ResourceMetrics(out).cluster(id, info.quorate());
      out.gauge(
          "pve_cluster_info",
          "The cluster.",
          1,
          "id",
          id,
          "nodes",
          info.nodes().size(),
          "quorate",
          info.quorate() ? 1 : 0,
          "version",
          info.configVersion());
    }
    checks(out, report, shown);
    List<ReportedGuest> guests =
        cluster.guests().stream()
            .filter(row -> shown.test(Map.of(Finding.VMID, row.vmid().toString())))
            .toList();
    holds(out, guests);
    if (info.quorate() || !info.clustered()) {
      resources(out, guests, shown);
      membership(out, info, report);
      backups(out, guests);
      cluster.datastores().enabled().stream()
          .filter(state -> shown.test(Map.of(Finding.STORAGE, state.instance().id().value())))
          .forEach(new DatastoreMetrics(out)::write);
      replication(out, guests, shown);
      incidents(out);
      new ImpairmentMetrics(out, shown).write(cluster);
    }
    return out;
  }

  private static void holds(Exposition out, List<ReportedGuest> guests) {
    for (ReportedGuest row : guests) {
      if (row.isHeld()) {
        out.gauge(
            "quorate_guest_held_seconds",
            "For how long the guest has been held.",
            row.heldSeconds().orElseThrow(),
            "id",
            row.id());
      }
    }
  }

  private static void checks(
      Exposition out, HealthReport report, Predicate<Map<String, String>> shown) {
    for (HealthReport.Entry check : report.checks()) {
      out.gauge(
          "quorate_check_status",
          "The status of a health check: 0 OK, 1 warning, 2 critical, 3 unknown, -1 not tested.",
          check.outcome().shownStatus() == HealthStatus.UNTESTED
              ? -1
              : check.outcome().status().exitCode(),
          "check",
          check.name());
      out.gauge(
          "quorate_check_age_seconds",
          "The age of the check's result.",
          check.age().toSeconds(),
          "check",
          check.name());
    }
    report.findings().stream()
        .filter(finding -> shown.test(finding.subject()))
        .forEach(finding ->
            out.gauge(
                "quorate_finding",
                "A problem that no other finding explains.",
                1,
                "check",
                finding.check(),
                "finding",
                finding.id(),
                "severity",
                finding.status().word()));
  }

  private void resources(
      Exposition out, List<ReportedGuest> guests, Predicate<Map<String, String>> shown)
      throws IOException {
    ResourceMetrics metrics = new ResourceMetrics(out);
    ManagerStatus ha = cluster.ha().managerStatus();
    Set<NodeName> reporting = new HashSet<>(cluster.reporting().reports().keySet());
    List<ResourceMetrics.Node> nodes = new ArrayList<>();
    for (ReportedNode row : cluster.nodeStates()) {
      NodeName node = row.node();
      boolean detailed = reporting.contains(node) && shown.test(Map.of(Finding.NODE, node.value()));
      nodes.add(
          new ResourceMetrics.Node(
              detailed ? row : row.withoutUsage(),
              cluster.info().node(node).map(ClusterNode::nodeid).orElse(0),
              Optional.ofNullable(ha.nodes().get(node)).map(state -> state.text()).orElse("")));
    }
    metrics.nodes(nodes);
    Set<NodeName> members = new HashSet<>(cluster.members());
    Map<VmId, String> states = Values.derived(ha.services(), HA_STATES);
    Set<VmId> onboot = new HashSet<>();
    for (Optional<VmId> guest : cluster.ha().tree().guests().get(ONBOOT)) {
      guest.ifPresent(onboot::add);
    }
    metrics.guests(
        guests.stream()
            .map(row ->
                new ResourceMetrics.Guest(
                    row,
                    row.usage(),
                    reporting.contains(row.node()),
                    members.contains(row.node()),
                    onboot.contains(row.vmid()),
                    states.getOrDefault(row.vmid(), "")))
            .toList());
    metrics.storages(
        cluster.storages().stream()
            .filter(row -> shown.test(Map.of(Finding.STORAGE, row.storage())))
            .toList());
    cluster
        .reported(NodeReport::rootDisk)
        .forEach((node, disk) -> {
          if (shown.test(Map.of(Finding.NODE, node.value()))) {
            out.gauge(
                "quorate_root_disk_usage_ratio",
                "The usage of the node's root disk or /var/lib, whichever is fuller.",
                disk.usedRatio(),
                "id",
                "node/" + node);
          }
        });
  }

  private void membership(Exposition out, ClusterInfo info, HealthReport report)
      throws IOException {
    if (!info.clustered()) {
      return;
    }
    QuorumChecks quorum = new QuorumChecks(cluster);
    out.gauge(
        "quorate_quorum_margin",
        "How many more nodes can fail before quorum is lost.",
        quorum.margin());
    for (LinkCheck.Path path : new LinkCheck(cluster).paths()) {
      Object[] labels = {"link", path.link(), "node", path.from(), "peer", path.to()};
      out.gauge(
          "quorate_link_up",
          "Whether the Corosync link connects the node to the peer.",
          path.connected() ? 1 : 0,
          labels);
      path.latencyMs()
          .filter(_ -> path.connected())
          .ifPresent(ms ->
              out.gauge(
                  "quorate_link_latency_seconds",
                  "The link's round-trip time.",
                  ms / 1000,
                  labels));
    }
    Optional<String> witness = quorum.witness();
    Optional<CheckOutcome> vote =
        report
            .check("qdevice")
            .map(HealthReport.Entry::outcome)
            .filter(outcome ->
                !outcome.failed()
                    && (!outcome.findings().isEmpty()
                        || cluster.members().stream().noneMatch(outcome.unchecked()::contains)));
    if (witness.isPresent() && vote.isPresent()) {
      ConfSettings device =
          ConfSettings.of(cluster.corosyncConf()).section("quorum").section("device");
      boolean up = vote.get().findings().isEmpty();
      String id = "cluster/" + info.cluster();
      out.gauge(
          "pve_qdevice_up",
          "Whether the QDevice votes for all nodes that are online.",
          up ? 1 : 0,
          "id",
          id);
      out.gauge(
          "pve_qdevice_info",
          "The QDevice.",
          1,
          "id",
          id,
          "model",
          device.get("model").orElse("net"),
          "algorithm",
          device.section("net").get("algorithm").orElse("ffsplit"),
          "qnetd_host",
          witness.get(),
          "tie_breaker",
          device.section("net").get("tie_breaker").orElse("lowest"),
          "state",
          up ? "Connected" : "Disconnected");
    }
  }

  private void backups(Exposition out, List<ReportedGuest> guests) throws Exception {
    BackupCoverage jobs = backupJobs.call();
    Map<VmId, BackupRecord> records = backups.all(cluster.nodes());
    LocalDateTime now = LocalDateTime.ofInstant(cluster.clock().instant(), ZoneId.systemDefault());
    BiPredicate<VmId, NodeName> scheduled = jobs.scheduledAfter(now);
    int uncovered = 0;
    Predicate<NodeName> withoutReports = cluster.withoutReports();
    for (ReportedGuest row : guests) {
      VmId vmid = row.vmid();
      String id = row.id();
      if (!scheduled.test(vmid, row.node())) {
        uncovered++;
        out.gauge(
            "pve_not_backed_up_info", "A guest that no enabled backup job selects.", 1, "id", id);
      }
      if (withoutReports.test(row.node())) {
        continue; // its latest backups are not recorded
      }
      BackupRecord record = records.getOrDefault(vmid, BackupRecord.NONE);
      if (record.success() != 0) {
        // Without a sample, a rule on the age would be silent when the last archive is gone.
        Number age = Double.POSITIVE_INFINITY;
        if (StoredTimes.orNever(record.kept().time(), cluster.clock().instant()) != 0) {
          age = cluster.clock().instant().getEpochSecond() - record.kept().time();
        }
        out.gauge(
            "quorate_backup_age_seconds",
            "The time since the guest's newest backup that still exists.",
            age,
            "id",
            id);
      }
      if (record.success() != 0 || record.failure() != 0) {
        out.gauge(
            "quorate_backup_failed",
            "Whether the guest's last backup failed.",
            record.failed() ? 1 : 0,
            "id",
            id);
      }
    }
    out.gauge(
        "pve_not_backed_up_total",
        "The number of guests that no enabled backup job selects.",
        uncovered,
        "id",
        "cluster/" + cluster.info().cluster());
  }

  private void replication(
      Exposition out, List<ReportedGuest> guests, Predicate<Map<String, String>> shown) {
    Map<NodeName, List<NodeReport.ReplicationStatus>> reported =
        cluster.reported(NodeReport::replication);
    if (reported.values().stream().allMatch(List::isEmpty)) {
      return;
    }
    Map<String, String> ids = new HashMap<>();
    guests.forEach(row -> ids.put(row.vmid().toString(), row.id()));
    Set<String> seen = new HashSet<>(); // two nodes report a job while its guest migrates
    reported.forEach((node, jobs) -> {
      for (NodeReport.ReplicationStatus job : jobs) {
        if (shown.test(Map.of(Finding.VMID, job.vmid())) && seen.add(job.id())) {
          out.gauge(
              "pve_replication_info",
              "A replication job.",
              1,
              "id",
              job.id(),
              "guest",
              ids.getOrDefault(job.vmid(), "qemu/" + job.vmid()),
              "source",
              "node/" + node,
              "target",
              "node/" + job.target(),
              "type",
              "local");
          out.gauge(
              "pve_replication_duration_seconds",
              "The duration of the last sync.",
              job.duration(),
              "id",
              job.id());
          out.gauge(
              "pve_replication_last_sync_timestamp_seconds",
              "The recovery point of the replica.",
              job.lastSync(),
              "id",
              job.id());
          out.gauge(
              "pve_replication_last_try_timestamp_seconds",
              "When the last sync began.",
              job.lastTry(),
              "id",
              job.id());
          out.gauge(
              "pve_replication_next_sync_timestamp_seconds",
              "When the next sync is due.",
              job.nextSync(),
              "id",
              job.id());
          out.gauge(
              "pve_replication_failed_syncs",
              "The number of consecutive failed syncs.",
              job.failures(),
              "id",
              job.id());
        }
      }
    });
  }

  private void incidents(Exposition out) throws IOException {
    Incidents recorded = incidents.recorded();
    List<Incident> all = recorded.confirmed();
    out.counter("quorate_incidents_total", "The number of incidents.", recorded.lastNumber());
    all.reversed().stream()
        .filter(incident -> incident.failoverMs().isPresent())
        .findFirst()
        .ifPresent(last -> {
          out.gauge(
              "quorate_last_failover_seconds",
              "The longest downtime of an HA guest in the last failover.",
              last.failoverMs().orElse(0) / 1000.0);
          out.gauge(
              "quorate_last_failover_timestamp_seconds",
              "When the last failover began.",
              last.lostMs() / 1000);
          new IncidentText(last, ZoneId.systemDefault())
              .phases()
              .forEach((phase, ms) ->
                  out.gauge(
                      "quorate_last_failover_phase_seconds",
                      "The duration of a phase of the last failover.",
                      ms / 1000.0,
                      "phase",
                      phase));
        });
  }
}
