package org.quorate.ha.manage.report;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.explain.Downtime;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.files.HaFileNotices;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.Resources;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.manage.config.RearmTimer;
import org.quorate.ha.manage.live.AdmissionControl;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.report.HaStatusRow.HaArmingRow;
import org.quorate.ha.manage.report.HaStatusRow.HaDaemonRow;
import org.quorate.ha.manage.report.HaStatusRow.HaDownRow;
import org.quorate.ha.manage.report.HaStatusRow.HaLine;
import org.quorate.ha.manage.report.HaStatusRow.HaNoticeRow;
import org.quorate.ha.manage.report.HaStatusRow.HaQuorumRow;
import org.quorate.ha.manage.report.HaStatusRow.HaServiceRow;
import org.quorate.ha.manage.report.HaStatusRow.HaServiceSettings;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.watch.HaHeartbeat;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.Section;

/** The rows of {@code ha-manager status}, one fact each, in Proxmox VE's wording. */
public final class HaStatus {
  /** A status that was not renewed for longer is stale: its writer may be dead. */
  static final long STALE_SECONDS = 30;

  /** A timestamp further in the future means that two nodes' clocks differ. */
  private static final long DRIFT_SECONDS = 2;

  /** The state of a manager whose node has left the cluster since its last, recent status. */
  private static final String OFFLINE = "offline";

  static final Message OUTDATED =
      Message.of(
          "ha-status.outdated",
          "this node is not in sync with the others, so what it shows may be outdated: see 'pvecm status'");

  private static final String STALE = "old timestamp - dead?";

  private static final String DRIFT = "detected time drift!";

  private static final DateTimeFormatter CTIME =
      DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.ENGLISH);

  private final HaFiles files;
  private final ClusterInfo cluster;
  private final ClusterView view;
  private final AdmissionControl admission;
  private final Evacuation evacuation;
  private final Downtimes downtimes;
  private final Instant now;
  private final ZoneId zone;

  /** The status at this moment. */
  public HaStatus(
      HaResources resources, ClusterView view, Evacuation evacuation, Instant now, ZoneId zone) {
    this.files = resources.files();
    this.admission = resources.admission();
    this.view = view;
    this.cluster = view.info();
    this.evacuation = evacuation;
    this.downtimes = new Downtimes(files, view, now);
    this.now = now;
    this.zone = zone;
  }

  /** A node without quorum says so, but this one would look healthy. */
  static boolean mayBeOutdated(ClusterView view) {
    ClusterInfo cluster = view.info();
    return cluster.quorate() && !cluster.synced() && view.refusal().isPresent();
  }

  /** Whether the status of a master's or LRM's row says that it has stopped reporting. */
  public static boolean isUnresponsive(String status) {
    return status.contains(STALE);
  }

  public List<HaStatusRow> report() throws IOException, InterruptedException {
    List<HaStatusRow> rows = new ArrayList<>(withoutCapacity());
    if (!files.resources().managed().isEmpty()) {
      rows.add(new HaLine("capacity", "capacity", cluster.node(), admission.status()));
    }
    return rows;
  }

  /** All rows but the one that takes a forecast. */
  public List<HaStatusRow> withoutCapacity() throws IOException {
    ManagerStatus status = files.managerStatus();
    Map<NodeName, LrmStatus> lrms = lrms();
    List<HaStatusRow> rows = new ArrayList<>();
    rows.add(quorum());
    if (mayBeOutdated(view)) {
      rows.add(notice(new FileNotice("/etc/pve", 0, OUTDATED)));
    }
    NodeName master = status.masterNode();
    if (master != null) {
      rows.add(master(master, status));
    }
    rows.add(fencing(master, status));
    for (ClusterNode node : cluster.nodes()) {
      rows.add(lrm(node.name(), lrms.get(node.name()), status));
    }
    for (ClusterNode node : cluster.nodes()) {
      watchdog(node).ifPresent(rows::add);
    }
    HaImpairments impairments = new HaImpairments(files, view, now);
    rows.addAll(services(status, impairments));
    rows.addAll(impairments.statusRows());
    rows.addAll(new ExtraStatusRows(view, now).rows(status));
    for (ClusterNode node : cluster.nodes()) {
      ledger(node.name()).ifPresent(rows::add);
    }
    rows.addAll(FenceWarnings.rows(files, cluster));
    for (FileNotice notice : new HaFileNotices(files).read()) {
      rows.add(notice(notice));
    }

    return rows;
  }

  /** A row for a part of the configuration that has no effect, or an unexpected one. */
  private HaStatusRow notice(FileNotice notice) {
    String id = "notice:" + notice.file() + ":" + notice.line();
    return new HaNoticeRow(
        new HaLine("notice", id, cluster.node(), notice.located()),
        notice.file(),
        notice.line(),
        notice.message());
  }

  private Map<NodeName, LrmStatus> lrms() throws IOException {
    Map<NodeName, LrmStatus> lrms = new TreeMap<>();
    for (ClusterNode node : cluster.nodes()) {
      try {
        files.lrmStatus(node.name()).ifPresent(status -> lrms.put(node.name(), status));
      } catch (InvalidInput broken) {
        // Shown as a node without a status; the HA manager's log names the reason.
        continue;
      }
    }
    return lrms;
  }

  private HaStatusRow quorum() {
    return new HaQuorumRow(
        new HaLine(
            "quorum",
            "quorum",
            cluster.node(),
            cluster.quorate()
                ? Message.verbatim("OK")
                : Message.of("ha-status.no-quorum", "No quorum on this node!")),
        cluster.quorate());
  }

  private HaStatusRow master(NodeName master, ManagerStatus status) {
    long seen = seen(HaHeartbeat.MANAGER, master, status.timestampSeconds());
    String state = isIdle(status) ? "idle" : age(seen).orElse(hasLeft(master) ? OFFLINE : "active");
    return new HaDaemonRow(
        new HaLine("master", "master", master, daemon(master, stateText(state), seen)),
        seen,
        daemonState(state),
        null);
  }

  /** One word for programs. */
  private static String daemonState(String shown) {
    return switch (shown) {
      case STALE -> "unresponsive";
      case DRIFT -> "time-drift";
      default -> shown;
    };
  }

  private Message daemon(NodeName node, Message state, long seen) {
    return Message.of("ha-status.daemon", "{node} ({state}, {time})", node, state, time(seen));
  }

  private static Message stateText(String shown) {
    return switch (shown) {
      case STALE -> Message.of("ha-status.unresponsive", "old timestamp - dead?");
      case DRIFT -> Message.of("ha-status.time-drift", "detected time drift!");
      case OFFLINE -> Message.of("ha-status.offline", "offline");
      case "active" -> Message.of("ha-status.active", "active");
      case "idle" -> Message.of("ha-status.idle", "idle");
      case "wait_for_agent_lock" -> Message.of("ha-status.awaits-lock", "wait_for_agent_lock");
      case "lost_agent_lock" -> Message.of("ha-status.lost-lock", "lost_agent_lock");
      default -> Message.verbatim(shown);
    };
  }

  /**
   * A master with nothing to manage releases its lock and watchdog, and stops updating its status.
   */
  private boolean isIdle(ManagerStatus status) {
    NodeName master = status.masterNode();
    return master != null
        && status.services().isEmpty()
        && age(seen(HaHeartbeat.MANAGER, master, status.timestampSeconds())).isPresent();
  }

  private boolean hasFenceDevice() throws IOException {
    FenceStates states = FenceStates.read(files);
    return cluster.nodes().stream().anyMatch(node -> states.canFence(node.name()));
  }

  private HaStatusRow fencing(@Nullable NodeName master, ManagerStatus status) throws IOException {
    Disarm disarm = status.disarm();
    boolean standby = master == null || isIdle(status);
    String state = disarm != null ? disarm.phase().text() : standby ? "standby" : "armed";
    Message text =
        switch (state) {
          case "armed" ->
              hasFenceDevice()
                  ? Message.of("ha-status.armed-with-devices", "armed (watchdog and fence devices)")
                  : Message.of("ha-status.armed", "armed (watchdog)");
          case "standby" ->
              master == null
                  ? Message.of("ha-status.no-master", "standby (no master)")
                  : Message.of("ha-status.no-resources", "standby (no guest is under HA)");
          case "disarming" ->
              Message.of(
                  "ha-status.disarming",
                  "disarming (resources: {mode})",
                  Objects.requireNonNull(disarm).mode().text());
          default ->
              Message.of(
                  "ha-status.disarmed",
                  "disarmed (resources: {mode})",
                  Objects.requireNonNull(disarm).mode().text());
        };
    return new HaArmingRow(
        new HaLine("fencing", "fencing", cluster.node(), text),
        state,
        disarm == null ? null : disarm.mode().text(),
        disarm == null ? null : RearmTimer.due(files).map(Instant::getEpochSecond).orElse(null));
  }

  private HaStatusRow lrm(NodeName node, @Nullable LrmStatus lrm, ManagerStatus status)
      throws IOException {
    if (lrm == null) {
      return new HaLine(
          "lrm",
          "lrm:" + node,
          node,
          Message.of("ha-status.lrm-unreadable", "{node} (unable to read lrm status)", node));
    }
    long seen = seen(HaHeartbeat.AGENT, node, lrm.timestampSeconds());
    boolean emptied =
        lrm.mode() == LrmMode.MAINTENANCE || status.maintenanceRequests().contains(node);
    List<Evacuation.Guest> left = emptied ? evacuation.left(node) : List.of();
    String state = age(seen).orElseGet(() -> word(node, lrm, status));
    boolean inMaintenance = emptied && age(seen).isEmpty();
    return new HaDaemonRow(
        new HaLine(
            "lrm",
            "lrm:" + node,
            node,
            daemon(node, inMaintenance ? Evacuation.words(left) : stateText(state), seen)),
        seen,
        inMaintenance ? "maintenance" : daemonState(state),
        emptied ? left.stream().map(Evacuation.Guest::data).toList() : null);
  }

  /** The node's published watchdog state and profile; empty for an offline or foreign node. */
  private Optional<HaStatusRow> watchdog(ClusterNode node) {
    return view.current(node.name(), WatchdogState.KEY)
        .filter(text -> cluster.quorate()) // nothing is published without quorum
        .filter(text -> node.member() && !cluster.unresponsive().contains(node.name()))
        .map(text -> new String(text, StandardCharsets.UTF_8).replaceAll("\\p{Cntrl}", " "))
        .map(text ->
            new HaLine(
                "watchdog",
                "watchdog:" + node.name(),
                node.name(),
                WatchdogState.line(node.name(), text)));
  }

  private String word(NodeName node, LrmStatus lrm, ManagerStatus status) {
    if (hasLeft(node)) {
      return OFFLINE;
    }
    return switch (lrm.state()) {
      case WAIT_FOR_AGENT_LOCK ->
          status.active(node) == 0 && !status.unresponsive().contains(node)
              ? "idle"
              : "wait_for_agent_lock";
      case ACTIVE, MAINTENANCE, LOST_AGENT_LOCK -> lrm.state().text();
    };
  }

  private boolean hasLeft(NodeName node) {
    return cluster.node(node).filter(known -> !known.member()).isPresent();
  }

  private long seen(HaHeartbeat sign, NodeName node, long fileSeconds) {
    return HaHeartbeat.latest(fileSeconds, view.published(node, sign.key()));
  }

  private Optional<String> age(long timestampSeconds) {
    return age(timestampSeconds, now);
  }

  static Optional<String> age(long timestampSeconds, Instant now) {
    long seconds = now.getEpochSecond() - timestampSeconds;
    if (seconds > STALE_SECONDS) {
      return Optional.of(STALE);
    }
    return seconds < -DRIFT_SECONDS ? Optional.of(DRIFT) : Optional.empty();
  }

  private String time(long seconds) {
    return CTIME.format(Instant.ofEpochSecond(seconds).atZone(zone));
  }

  private List<HaStatusRow> services(ManagerStatus status, HaImpairments impairments)
      throws IOException {
    Resources resources = files.resources();
    Map<ServiceId, Section> sections = sections();
    Set<ServiceId> all = new TreeSet<>(status.services().keySet());
    all.addAll(sections.keySet());
    List<HaStatusRow> rows = new ArrayList<>();
    List<HaStatusRow> reasons = new ArrayList<>();
    for (ServiceId sid : all) {
      ServiceRecord record = status.services().get(sid);
      ServiceConfig config = resources.managed().get(sid);
      Optional<Downtime> downtime =
          status.leavesAlone() ? Optional.empty() : downtimes.of(sid, status, config);
      rows.add(
          service(
              sid, record, sections.get(sid), config, status.leavesAlone(), downtime, impairments));
      if (downtime.isPresent() && record != null) {
        reasons.add(down(sid, record.node(), downtime.get()));
      }
    }
    rows.addAll(reasons);
    return rows;
  }

  /** A separate row, so that the service's row keeps its format. */
  private static HaStatusRow down(ServiceId sid, NodeName node, Downtime downtime) {
    return new HaDownRow(
        HaLine.plain("down", "down:" + sid, node, sid + " (" + node + ", " + downtime.why() + ")"),
        sid,
        downtime.state(),
        downtime.why());
  }

  /** Everything that is configured, whether its guest exists or not. */
  private Map<ServiceId, Section> sections() throws IOException {
    Map<ServiceId, Section> sections = new TreeMap<>();
    for (Section section : files.resourcesConfig().sections()) {
      try {
        sections.put(new ServiceId(section.type(), section.id()), section);
      } catch (InvalidInput notAService) {
        continue; // the HA manager logs the error
      }
    }
    return sections;
  }

  private HaStatusRow service(
      ServiceId sid,
      @Nullable ServiceRecord record,
      @Nullable Section section,
      @Nullable ServiceConfig config,
      boolean leftAlone,
      Optional<Downtime> downtime,
      HaImpairments impairments)
      throws IOException {
    NodeName node =
        record != null ? record.node() : config != null ? config.home() : cluster.node();
    String state =
        section != null && config == null
            ? section.get("state").filter("ignored"::equals).orElse("not found")
            : leftAlone && config != null
                ? "ignore"
                : downtime.map(Downtime::state).orElseGet(() -> shown(record, config));
    Optional<String> lack =
        record != null && state.equals("started") ? impairments.lack(sid, node) : Optional.empty();
    String text =
        sid + " (" + node + ", " + state + lack.map(kind -> ", no " + kind).orElse("") + ")";
    return new HaServiceRow(
        HaLine.plain("service", "service:" + sid, node, text),
        sid,
        state,
        record == null ? null : record.state().text(),
        config == null ? null : HaServiceSettings.of(config),
        lack);
  }

  /** The state as shown to administrators. */
  static String shown(@Nullable ServiceRecord record, @Nullable ServiceConfig config) {
    if (config == null) {
      return "deleting";
    }
    if (config.requested() == RequestedState.IGNORED) {
      return "ignored";
    }
    if (record == null) {
      return "queued";
    }
    boolean wanted = config.requested() == RequestedState.STARTED;
    return switch (record.state()) {
      case STOPPED ->
          wanted
              ? "starting"
              : config.requested() == RequestedState.DISABLED ? "disabled" : "stopped";
      case STARTED -> !wanted ? "stopping" : record.running() ? "started" : "starting";
      case ERROR -> config.requested() == RequestedState.DISABLED ? "clearing error flag" : "error";
      case REQUEST_START,
          REQUEST_START_BALANCE,
          REQUEST_STOP,
          MIGRATE,
          RELOCATE,
          FENCE,
          RECOVERY,
          FREEZE ->
          record.state().text();
    };
  }

  /** A lost node: the evidence so far, with seconds since its loss. */
  private Optional<HaStatusRow> ledger(NodeName node) throws IOException {
    LedgerFile file;
    try {
      file = files.ledger(node);
    } catch (InvalidInput broken) {
      return Optional.empty();
    }
    if (file.open().isEmpty()) {
      return Optional.empty();
    }
    List<String> entries =
        file.open().stream()
            .map(entry ->
                String.format(Locale.ROOT, "%s %.1f s", entry.kind(), entry.sinceLossMs() / 1000.0))
            .toList();
    LedgerFile.Proven proven = file.proven();
    boolean held =
        file.open().stream()
            .anyMatch(entry -> entry.kind().equals(Evidence.Kind.GUESTS_HELD.label()));
    String verdict = proven == null ? "not proven off" : verdict(proven, held);
    return Optional.of(
        HaLine.plain(
            "ledger",
            "ledger:" + node,
            node,
            node + " lost (" + String.join(", ", entries) + "; " + verdict + ")"));
  }

  /** Only a host without power is called off: its other guests may be moved by hand. */
  private static String verdict(LedgerFile.Proven proven, boolean held) {
    if (proven.scope().equals(ProofScope.HOST)) {
      return "proven off by " + proven.proof();
    }
    String guests =
        held ? "its HA guests are proven held" : "its HA guests are fenced by " + proven.proof();
    return guests + ", but the host may still run other guests";
  }
}
