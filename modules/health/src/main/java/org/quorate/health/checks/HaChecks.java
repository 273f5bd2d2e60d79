package org.quorate.health.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.containment.writes.PendingWrites;
import org.quorate.ha.explain.Downtime;
import org.quorate.ha.explain.FailoverLimits;
import org.quorate.ha.files.SituationFiles;
import org.quorate.ha.manage.live.CapacityReport;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.manage.report.HaStatus;
import org.quorate.ha.manage.report.HaStatusRow;
import org.quorate.ha.manage.report.HaStatusRow.HaArmingRow;
import org.quorate.ha.manage.report.HaStatusRow.HaDaemonRow;
import org.quorate.ha.manage.report.HaStatusRow.HaDownRow;
import org.quorate.ha.manage.report.HaStatusRow.HaLine;
import org.quorate.ha.manage.report.HaStatusRow.HaProbeRow;
import org.quorate.ha.manage.report.HaStatusRow.HaServiceRow;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.health.AffectedGuests;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/**
 * The checks {@code ha}, {@code failover} and {@code guests}.
 *
 * @param status the rows of {@code ha-manager status}
 * @param capacity as {@code /cluster/ha/quorate/capacity} returns it
 */
public record HaChecks(
    ClusterFacts cluster, Callable<List<HaStatusRow>> status, Callable<CapacityReport> capacity) {
  /** QEMU's run states in which a guest stays stopped until someone acts. */
  private static final Map<String, Message> STUCK =
      Map.of(
          "io-error",
          Message.of("health.guests.io-error", "is paused by an I/O error"),
          "internal-error",
          Message.of("health.guests.internal-error", "was stopped by an internal error of KVM"),
          "guest-panicked",
          Message.of("health.guests.panic", "has a kernel panic"));

  private static final Pattern STORAGE = Pattern.compile("storage '([^']+)'");

  public CheckOutcome ha() throws Exception {
    long managed =
        cluster.ha().resources().managed().values().stream()
            .filter(service -> service.requested() != RequestedState.IGNORED)
            .count();
    if (managed == 0) {
      return cluster.ha().managerStatus().maintenanceRequests().isEmpty()
          ? CheckOutcome.unused(Message.of("health.ha.unused", "no guest is managed by HA"))
          : CheckOutcome.of(Message.EMPTY, new MaintenanceFindings(cluster).of(status.call()));
    }
    List<HaStatusRow> rows = status.call();
    Map<String, Finding> findings = new LinkedHashMap<>();
    ClusterInfo info = cluster.info();
    Set<String> members =
        cluster.members().stream().map(NodeName::value).collect(Collectors.toSet());
    ManagerStatus manager = cluster.ha().managerStatus();
    Set<String> away = new OwnershipCheck(cluster).away();
    for (HaStatusRow row : rows) {
      if (row instanceof HaDownRow down && away.contains(down.sid().name())) {
        continue;
      }
      finding(row, manager, members, info)
          .ifPresent(finding -> findings.put(finding.id(), finding));
    }
    new MaintenanceFindings(cluster)
        .of(rows)
        .forEach(finding -> findings.put(finding.id(), finding));
    return CheckOutcome.of(
        Message.of("health.ha.ok", "HA is armed and manages {count} {count|guest|guests}", managed),
        List.copyOf(findings.values()));
  }

  /** An expendable guest that waits for memory is down as its settings allow. */
  private static Optional<Finding> displaced(
      HaDownRow row, ManagerStatus manager, ClusterInfo info) {
    ServiceId sid = row.sid();
    return Displacement.waiting(manager, sid)
        .map(_ ->
            about(
                    row.sid(),
                    Finding.warning(
                        "ha/" + sid,
                        Message.of("finding.ha.displaced", "{sid} {reason}", sid, row.reason()),
                        Message.of(
                            "remedy.ha.displaced",
                            "It is expendable, and starts when a node has room. Run 'ha-manager why {sid}' for the reason.",
                            sid)))
                .causedBy(QuorumChecks.offlineOrSick(info, row.head().node().value()))
                .notifiedAfter(Duration.ofMinutes(2)));
  }

  /** It needs a decision of its own, so the failure of its node does not stand for it. */
  private static Optional<Finding> uncovered(HaDownRow row, ManagerStatus manager) {
    return manager.uncovered().contains(row.sid())
        ? Optional.of(downFinding(row))
        : Optional.empty();
  }

  private static Finding downFinding(HaDownRow row) {
    return guest(
        row.sid(),
        Message.of("finding.ha.guest.down", "{sid} {reason}", row.sid(), row.reason()),
        Message.EMPTY);
  }

  private Optional<Finding> finding(
      HaStatusRow any, ManagerStatus manager, Set<String> members, ClusterInfo info) {
    return switch (any) {
      case HaArmingRow row -> arming(row.armedState());
      case HaDaemonRow row when HaStatus.isUnresponsive(row.head().status().text()) ->
          silent(row.head().node().value(), members, info);
      // An LRM whose status cannot be read has no timestamp.
      case HaLine row when row.type().equals("lrm") -> silent(row.node().value(), members, info);
      case HaServiceRow row -> Optional.ofNullable(service(row, info));
      case HaDownRow row ->
          displaced(row, manager, info)
              .or(() -> uncovered(row, manager))
              .or(() -> Optional.ofNullable(down(row, info)));
      case HaProbeRow row -> Optional.ofNullable(probe(row));
      default -> Optional.empty();
    };
  }

  private Optional<Finding> silent(String node, Set<String> members, ClusterInfo info) {
    if (!members.contains(node)) {
      return Optional.empty();
    }
    NodeName name = new NodeName(node);
    Message remedy =
        Message.of(
            "remedy.ha.daemon",
            "If it has just booted, wait a minute. Run 'systemctl status quorate-ha' on that node.");
    Finding finding =
        cluster.reporting().isStarting(name)
            ? Finding.warning(
                    "ha/daemon:" + node,
                    Message.of(
                        "finding.ha.daemon.starting",
                        "quorate-ha has not started yet on node {node}",
                        node),
                    remedy)
                .causedBy(QuorumChecks.silent(name))
            : Finding.critical(
                "ha/daemon:" + node,
                Message.of("finding.ha.daemon", "quorate-ha does not respond on node {node}", node),
                remedy);
    return Optional.of(
        finding
            .about(Finding.NODE, node)
            .causedBy("clocks/*")
            .causedBy(QuorumChecks.sick(info, node))
            .notifiedAfter(Duration.ofMinutes(2)));
  }

  private static @Nullable Finding service(HaServiceRow row, ClusterInfo info) {
    String node = row.head().node().value();
    return switch (row.state()) {
      case "error" ->
          guest(
                  row.sid(),
                  Message.of("finding.ha.guest.error", "{sid} is in HA state 'error'", row.sid()),
                  Message.of(
                      "remedy.ha.guest.error",
                      "Then run 'ha-manager set {sid} --state disabled' and 'ha-manager set {sid} --state started'.",
                      row.sid()))
              .notifiedAfter(Duration.ZERO);
      case "fence" ->
          guest(
                  row.sid(),
                  Message.of(
                      "finding.ha.guest.fence",
                      "{sid} waits until node {node} is fenced",
                      row.sid(),
                      node),
                  Message.EMPTY)
              .causedBy(QuorumChecks.offlineOrSick(info, node));
      case "recovery" ->
          guest(
                  row.sid(),
                  Message.of(
                      "finding.ha.guest.recovery", "{sid} has no node to fail over to", row.sid()),
                  Message.EMPTY)
              .causedBy(QuorumChecks.offlineOrSick(info, node));
      default -> null;
    };
  }

  /** The check of guests reports those that are paused or held. */
  private static @Nullable Finding down(HaDownRow row, ClusterInfo info) {
    String node = row.head().node().value();
    return row.state().equals("paused") || row.state().equals(Downtime.HELD)
        ? null
        : downFinding(row)
            .causedBy(QuorumChecks.offlineOrSick(info, node))
            .causedBy("ha/daemon:" + node)
            .causedBy(storagesIn(row.head().status().text()));
  }

  private static @Nullable Finding probe(HaProbeRow row) {
    return !row.healthy() && row.strikes() > 0
        ? about(
                row.sid(),
                Finding.warning(
                    "ha/probe:" + row.sid(),
                    Message.of("finding.ha.guest.probe", "{sid} fails its health probe", row.sid()),
                    why(row.sid())))
            .causedBy("ha/" + row.sid())
            .notifiedAfter(Duration.ofMinutes(2))
        : null;
  }

  private static Optional<Finding> arming(String state) {
    if (state.startsWith("disarm")) {
      return Optional.of(
          Finding.warning(
                  "ha/disarmed",
                  Message.of("finding.ha.disarmed", "HA is disarmed: guests do not fail over"),
                  Message.of("remedy.ha.disarmed", "Run 'ha-manager crm-command arm-ha'."))
              .notifiedAfter(Duration.ofHours(1)));
    }
    return state.equals("standby")
        ? Optional.of(
            Finding.warning(
                    "ha/no-manager",
                    Message.of(
                        "finding.ha.no-manager",
                        "no HA manager is active: guests do not fail over"),
                    Message.of(
                        "remedy.ha.no-manager", "Run 'systemctl status quorate-ha' on the nodes."))
                .causedBy("ha/daemon:*")
                .notifiedAfter(Duration.ofMinutes(2)))
        : Optional.empty();
  }

  /** The findings of the storages that a guest's status names. */
  private static String[] storagesIn(String status) {
    return STORAGE
        .matcher(status)
        .results()
        .map(match -> "storages/" + match.group(1))
        .toArray(String[]::new);
  }

  private static Finding guest(ServiceId sid, Message problem, Message remedy) {
    return about(sid, Finding.critical("ha/" + sid, problem, why(sid).then(" ", remedy)))
        .notifiedAfter(Duration.ofMinutes(2));
  }

  private static Finding about(ServiceId sid, Finding finding) {
    return finding.about(Finding.VMID, sid.name());
  }

  private static Message why(ServiceId sid) {
    return Message.of("remedy.ha.guest", "Run 'ha-manager why {sid}' for the reason.", sid);
  }

  public CheckOutcome failover() throws Exception {
    if (cluster.ha().resources().managed().isEmpty()) {
      return CheckOutcome.unused(Message.of("health.ha.unused", "no guest is managed by HA"));
    }
    if (cluster.nodes().size() == 1) {
      return CheckOutcome.of(
          Message.EMPTY,
          List.of(
              Finding.warning(
                      "failover/capacity",
                      Message.of(
                          "finding.failover.single-node",
                          "HA guests cannot fail over: there is no other node"),
                      Message.of("remedy.failover.single-node", "Add nodes with 'pvecm add'."))
                  .notNotified()));
    }
    Situation situation = new SituationFiles(cluster.ha()).read(new LiveCluster(cluster.view()));
    List<Finding> findings = new ArrayList<>();
    for (ServiceId sid : new TreeSet<>(situation.services().keySet())) {
      FailoverLimits.reason(situation, sid)
          .ifPresent(why ->
              findings.add(
                  Finding.warning(
                          "failover/guest:" + sid,
                          Message.of(
                              "finding.failover.guest",
                              "{sid} cannot fail over: {reason}",
                              sid,
                              why),
                          Message.of(
                              "remedy.failover.guest",
                              "Run 'ha-manager why {sid}' for details.",
                              sid))
                      .about(Finding.VMID, sid.name())
                      .notifiedAfter(Duration.ofMinutes(30)))); // a new replica takes a while
    }
    CapacityReport room = capacity.call();
    if (room.absorbs() == 0 || !room.kept()) {
      findings.add(
          Finding.warning(
                  "failover/capacity",
                  Message.of("finding.failover.capacity", "{forecast}", room.text()),
                  Message.of(
                      "remedy.failover.capacity",
                      "Run 'ha-manager forecast' to see which guests would not fail over, and why."))
              .causedBy(QuorumChecks.offlineOrSick(cluster.info(), "*"))
              .causedBy(
                  "quorum/margin",
                  "qdevice/*",
                  "storages/*",
                  "impairments/uplink:*",
                  "ha/vm:*",
                  "ha/ct:*",
                  "ha/daemon:*",
                  "ha/maintenance:*",
                  "ha/disarmed",
                  "failover/guest:*")
              .notifiedAfter(Duration.ofMinutes(5)));
    }
    return CheckOutcome.of(room.text(), findings);
  }

  public CheckOutcome guests() {
    Set<NodeName> reporting = cluster.publishing(PublishedStatus.GUESTS);
    List<Finding> findings = new ArrayList<>();
    Map<NodeName, List<ReportedGuest>> held = new TreeMap<>();
    int running = 0;
    for (ReportedGuest row : cluster.guests()) {
      NodeName node = row.node();
      if (reporting.contains(node) && row.isRunning()) {
        running++;
        if (row.isHeld()) {
          held.computeIfAbsent(node, _ -> new ArrayList<>()).add(row);
        }
        Message problem = STUCK.get(row.qmpStatus());
        if (problem != null) {
          VmId vmid = row.vmid();
          findings.add(
              Finding.critical(
                      "guests/" + vmid,
                      Message.of(
                          "finding.guests.stuck",
                          "VM {vmid} ({name}) on node {node} {problem}",
                          vmid,
                          row.name(),
                          node,
                          problem),
                      Message.of(
                          "remedy.guests.stuck",
                          "Run 'qm status {vmid}' for the reason. After an I/O error, free space on its storage or restore the connection to it.",
                          vmid))
                  .about(Finding.VMID, vmid)
                  .about(Finding.NODE, node));
        }
      } else if (reporting.contains(node) && PendingWrites.isReason(row.reason())) {
        VmId vmid = row.vmid();
        findings.add(
            Finding.critical(
                    "guests/" + vmid,
                    Message.of(
                        "finding.guests.pending-writes",
                        "VM {vmid} ({name}) has exited on node {node} and cannot start anywhere: {reason}",
                        vmid,
                        row.name(),
                        node,
                        row.statusReason().orElseThrow()),
                    Message.of(
                        "remedy.guests.pending-writes",
                        "Restore the node's access to the storage, or reset the node."))
                .about(Finding.VMID, vmid)
                .about(Finding.NODE, node)
                .notifiedAfter(Duration.ofMinutes(1))); // a large page cache takes a while
      }
    }
    held.forEach((node, guests) -> findings.add(held(node, guests)));
    return CheckOutcome.of(
            Message.of(
                "health.guests.ok",
                "{count} {count|running guest|running guests}, none paused by an error",
                running),
            findings)
        .without(cluster.except(reporting));
  }

  /** A shorter hold is notified by its incident. */
  private Finding held(NodeName node, List<ReportedGuest> rows) {
    List<AffectedGuests.Guest> guests = rows.stream().map(AffectedGuests.Guest::of).toList();
    Message text =
        Message.of(
            "finding.guests.held",
            "node {node} holds its HA guests, because its lease has expired",
            node);
    Message remedy =
        Message.of(
            "remedy.guests.held",
            "They resume when it has a new lease. See 'journalctl -u quorate-ha' on that node.");
    for (ReportedGuest row : rows.reversed()) {
      HoldObstacle obstacle = HoldObstacle.in(row.reason()).orElse(null);
      if (obstacle != null) {
        text =
            Message.of(
                "finding.guests.still-held",
                "guest {vmid} is still held on node {node}: {obstacle}",
                row.vmid(),
                node,
                obstacle.message());
        remedy =
            Message.of(
                "remedy.guests.still-held",
                "Run 'ha-manager why {sid}' for what HA does next, and for the remedy.",
                row.type().service(row.vmid()));
      }
    }
    return Finding.critical("guests/held:" + node, text, remedy)
        .about(Finding.NODE, node)
        .affecting(Message.of("health.guests.held", "HA guests that are held on this node"), guests)
        .causedBy(QuorumChecks.sick(cluster.info(), node.value()))
        .notifiedAfter(Duration.ofMinutes(2));
  }
}
