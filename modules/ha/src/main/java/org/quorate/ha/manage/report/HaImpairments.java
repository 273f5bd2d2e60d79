package org.quorate.ha.manage.report;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.explain.EvacuationText;
import org.quorate.ha.explain.ImpairmentText;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.SituationFiles;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.manage.live.LiveCluster;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.ha.manage.report.HaStatusRow.HaLine;
import org.quorate.ha.manage.report.ImpairmentOverview.Fault;
import org.quorate.ha.manage.report.ImpairmentOverview.GuestEntry;
import org.quorate.ha.manage.report.ImpairmentOverview.NodeEntry;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Describes the nodes' impairments at one moment. */
public final class HaImpairments {
  /** What is read only if a fault may affect running guests. */
  private record Plan(Situation situation, Map<ServiceId, EvacuationVerdict> verdicts) {}

  private final HaFiles files;
  private final ClusterView cluster;
  private final LiveCluster members;
  private final LiveImpairments live;
  private final Impairments all;
  private final Downtimes downtimes;
  private final long nowSeconds;

  /** Read on first use. */
  private @Nullable Plan plan;

  public HaImpairments(HaFiles files, ClusterView cluster, Instant now) throws IOException {
    this.files = files;
    this.cluster = cluster;
    this.members = new LiveCluster(cluster);
    this.live = new LiveImpairments(files, cluster);
    this.all = live.ofNodes();
    this.downtimes = new Downtimes(files, cluster, now);
    this.nowSeconds = now.getEpochSecond();
  }

  public ImpairmentSettings settings() {
    return all.settings();
  }

  public ImpairmentOverview overview() throws IOException {
    return new ImpairmentOverview(nodes(true), all.settings().problems(), live.limits());
  }

  /** Reads no guest's configuration. */
  public List<NodeEntry> withoutGuests() throws IOException {
    return nodes(false);
  }

  /** The kind of facility, a storage or an uplink, that a service lacks on its node. */
  Optional<String> lack(ServiceId sid, NodeName node) throws IOException {
    return live.lack(sid, node).map(one -> one.kind().text());
  }

  /** A row of {@code ha-manager status} for each impairment. */
  List<HaStatusRow> statusRows() throws IOException {
    List<HaStatusRow> rows = new ArrayList<>();
    for (NodeEntry node : all.nodes().isEmpty() ? List.<NodeEntry>of() : withoutGuests()) {
      for (Fault one : node.impairments()) {
        String id = String.join(":", "impairment", node.node(), one.kind(), one.name());
        rows.add(
            new HaLine(
                "impairment",
                id,
                new NodeName(node.node()),
                Wording.remark(node.node(), one.text().then("; ", one.effect()))));
      }
    }
    return rows;
  }

  private List<NodeEntry> nodes(boolean withGuests) throws IOException {
    List<NodeEntry> nodes = new ArrayList<>();
    for (NodeName node : cluster.info().nodes().stream().map(ClusterNode::name).sorted().toList()) {
      nodes.add(node(node, withGuests));
    }
    return nodes;
  }

  private NodeEntry node(NodeName node, boolean withGuests) throws IOException {
    ClusterInfo info = cluster.info();
    boolean current = (info.quorate() || !info.clustered()) && !HaStatus.mayBeOutdated(cluster);
    // A report outlives the daemon that has published it.
    ImpairmentReport report = current && !downtimes.isSilent(node) ? all.reports().get(node) : null;
    List<Impairment> known =
        all.of(node).stream()
            .filter(one -> report != null || one.kind() == ImpairmentKind.QUARANTINE)
            .toList();
    List<Fault> faults = new ArrayList<>();
    for (Impairment one : known) {
      faults.add(fault(node, one, withGuests ? guests(node, one) : List.of()));
    }
    if (!current) {
      return new NodeEntry(
          node.value(),
          "unknown",
          0,
          faults,
          List.of(Message.of("impairment.outdated", "no report is current: see 'pvecm status'")),
          List.of());
    }
    if (!members.online(node).orElse(false)) {
      return new NodeEntry(node.value(), "offline", 0, faults, List.of(), List.of());
    }
    boolean monitored = report != null && !report.storagesOnly();
    return new NodeEntry(
        node.value(),
        state(known, monitored),
        monitored ? 1 : 0,
        faults,
        notes(report),
        report == null ? List.of() : report.notesOf(SensorNote.Kind.WORN_OUT));
  }

  private static String state(List<Impairment> known, boolean monitored) {
    if (known.isEmpty()) {
      return monitored ? "healthy" : "unknown";
    }
    return known.stream().anyMatch(Impairment::isActive) ? "impaired" : "recovering";
  }

  private List<Message> notes(@Nullable ImpairmentReport report) {
    if (report == null) {
      return files.isBesideProxmoxVe()
          ? List.of()
          : List.of(
              Message.of(
                  "impairment.no-report",
                  "the node reports nothing: run 'systemctl status quorate-ha' there"));
    }
    List<Message> notes = new ArrayList<>(report.notes().stream().map(SensorNote::line).toList());
    if (report.storagesOnly()) {
      notes.add(
          Message.of(
              "impairment.storages-only",
              "the node runs Quorate 0.3.0 or older, which reports only unreachable storages"));
    }
    if (report.reloading()) {
      notes.add(StayReason.RELOADING.message());
    }
    return notes;
  }

  private Fault fault(NodeName node, Impairment one, List<GuestEntry> guests) throws IOException {
    boolean quarantine = one.kind() == ImpairmentKind.QUARANTINE;
    NodeFailures failures = NodeFailures.of(live.status()).getOrDefault(node, NodeFailures.NONE);
    return new Fault(
        one.kind().text(),
        one.facility().name(),
        one.stage().text(),
        one.seconds(),
        one.detail(),
        quarantine ? ImpairmentText.remainingSeconds(failures, settings(), nowSeconds) : 0,
        quarantine ? ImpairmentText.quarantine(failures, settings(), nowSeconds) : one.phrase(),
        settings().action(one.kind()).text(),
        ImpairmentText.effect(all, one, live.status(), live.rebalances()),
        guests);
  }

  private List<GuestEntry> guests(NodeName node, Impairment one) throws IOException {
    boolean hardware = one.kind() == ImpairmentKind.HARDWARE;
    if (!one.isActive() || (one.kind().concernsAllGuests() && !hardware)) {
      return List.of();
    }
    List<GuestEntry> guests = new ArrayList<>();
    for (Map.Entry<ServiceId, Situation.Guest> guest : plan().situation().guests().entrySet()) {
      if (guest.getValue().home().equals(node)
          && guest.getValue().running()
          && (hardware || live.needs(guest.getKey(), node).contains(one.facility()))) {
        guests.add(guest(guest.getKey(), plan()));
      }
    }
    return guests;
  }

  private static GuestEntry guest(ServiceId sid, Plan plan) {
    ServiceRecord record = plan.situation().status().services().get(sid);
    if (record == null) {
      return new GuestEntry(
          sid.toString(),
          Message.of("evacuation.not-managed", "it stays, because HA does not manage it"),
          Message.EMPTY);
    }
    EvacuationVerdict verdict = plan.verdicts().get(sid);
    if (verdict == null) {
      return new GuestEntry(
          sid.toString(),
          record.target() == null
              ? Message.of(
                  "evacuation.in-state", "it is in HA state '{state}'", record.state().text())
              : Message.of("evacuation.moving", "it is being moved to {target}", record.target()),
          Message.EMPTY);
    }
    EvacuationText text = new EvacuationText(plan.situation(), sid, record);
    return new GuestEntry(
        sid.toString(), text.outcome(verdict), text.remedy(verdict).orElse(Message.EMPTY));
  }

  private Plan plan() throws IOException {
    if (plan == null) {
      Situation now = new SituationFiles(files).read(members);
      plan = new Plan(now, EvacuationPlan.of(now.placement(), now.status(), now.services()));
    }
    return plan;
  }
}
