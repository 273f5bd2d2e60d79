package org.quorate.health.events;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.clusterfs.client.OpenEpoch;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.guest.GuestStatus;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.EvacuationOrder;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.ParseCache;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.health.checks.ClusterFacts;
import org.quorate.health.incident.ImpairmentFacts;
import org.quorate.health.incident.Incident;
import org.quorate.health.incident.IncidentFacts;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;

/** The {@link IncidentFacts} of one moment. A file that cannot be read ends the observation. */
final class ObservedCluster implements IncidentFacts {
  /** corosync.conf(5) */
  private static final int TOKEN_MS = 3000;

  private static final int TOKEN_COEFFICIENT_MS = 650;
  private static final double CONSENSUS_TOKENS = 1.2;

  /** HA's decisions are dated by whole seconds, and by another node's clock. */
  private static final long DECISION_SLACK_MS = 2_000;

  /** One for each node of a large cluster; they rarely change between observations. */
  private static final ParseCache<ByteBuffer, List<PastDecision>> LOGS = new ParseCache<>(16);

  private final ClusterFacts cluster;
  private final long nowMs;

  /** Read on first use. */
  private @Nullable Set<NodeName> reporting;

  /** By VMID; read on first use. */
  private final Map<Integer, ReportedGuest> guests = new HashMap<>();

  /** Read on first use. */
  private @Nullable List<PastDecision> decisions;

  /** The same by their author; read on first use. */
  private final Map<NodeName, List<PastDecision>> published = new TreeMap<>();

  /** Read on first use. */
  private @Nullable Holds holds;

  ObservedCluster(ClusterFacts cluster, long nowMs) {
    this.cluster = cluster;
    this.nowMs = nowMs;
  }

  private Set<NodeName> reporting() {
    if (reporting == null) {
      reporting = cluster.reporting().reports().keySet();
    }
    return reporting;
  }

  @Override
  public Holds holds() {
    if (holds == null) {
      holds = HoldReports.of(cluster);
    }
    return holds;
  }

  @Override
  public Map<String, Presence> nodes() {
    Set<NodeName> members = cluster.members();
    Map<String, Presence> nodes = new HashMap<>();
    try {
      for (NodeName node : cluster.nodes()) {
        nodes.put(
            node.value(),
            members.contains(node)
                ? Presence.MEMBER
                : cluster.hasRun(node) && !cluster.leftOnPurpose(node)
                    ? Presence.LOST
                    : Presence.PLANNED);
      }
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
    return nodes;
  }

  @Override
  public long detectionMs() {
    try {
      ConfSettings totem = ConfSettings.of(cluster.corosyncConf()).section("totem");
      int token =
          totem.number("token", TOKEN_MS)
              + Math.max(0, cluster.nodes().size() - 2)
                  * totem.number("token_coefficient", TOKEN_COEFFICIENT_MS);
      return (long) token + totem.number("consensus", (int) (token * CONSENSUS_TOKENS));
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public long voteWaitMs() {
    OpenEpoch epoch = cluster.info().epoch();
    return epoch.device() ? epoch.formingMs() : 0;
  }

  /** A lost node's last published status remains, even when HA has already moved its guests. */
  @Override
  public List<Incident.AffectedGuest> guestsOf(String node) {
    List<Incident.AffectedGuest> affected = new ArrayList<>();
    new PublishedStatus(cluster.view())
        .guests(new NodeName(node))
        .forEach((id, state) -> {
          ReportedGuest row = id.matches("[0-9]{1,9}") ? guests().get(Integer.valueOf(id)) : null;
          if (row != null && "running".equals(state.get("status"))) {
            affected.add(
                Incident.AffectedGuest.down(
                    row.type(),
                    Integer.parseInt(id),
                    Quoted.of(row.name()),
                    node,
                    !row.haState().isEmpty()));
          }
        });
    affected.sort(Comparator.comparingInt(Incident.AffectedGuest::vmid));
    return affected;
  }

  private Map<Integer, ReportedGuest> guests() {
    if (guests.isEmpty()) {
      cluster.guests().forEach(row -> guests.put(row.vmid().value(), row));
    }
    return guests;
  }

  @Override
  public Optional<LedgerView> fencing(String node, long lostMs) {
    LedgerFile ledger;
    try {
      ledger = cluster.ha().ledger(new NodeName(node));
    } catch (IOException | InvalidInput unreadable) {
      return Optional.empty();
    }
    List<LedgerFile.Entry> entries =
        !ledger.open().isEmpty() || ledger.history().isEmpty()
            ? ledger.open()
            : ledger.history().getLast();
    if (entries.isEmpty() || (ledger.open().isEmpty() && entries.getLast().wallMs() < lostMs)) {
      return Optional.empty();
    }
    LedgerFile.Proven proven = ledger.proven();
    return Optional.of(
        new LedgerView(
            entries.stream()
                .map(entry ->
                    new Incident.LedgerEntry(
                        entry.wallMs(), entry.kind(), entry.by(), entry.detail()))
                .toList(),
            proven == null ? "" : proven.proof(),
            proven == null ? 0 : proven.wallMs()));
  }

  @Override
  public Optional<GuestStatus> guest(int vmid, long lostMs) {
    return Optional.ofNullable(guests().get(vmid))
        .map(row -> {
          List<PastDecision> own =
              decisions().stream()
                  .filter(past ->
                      past.service().name().equals(Integer.toString(vmid))
                          && past.wallSeconds() * 1000 + DECISION_SLACK_MS >= lostMs)
                  .toList();
          long uptime = row.usage().uptime() instanceof Number seconds ? seconds.longValue() : 0;
          String node = row.node().value();
          // Until its daemon reports again, a rebooted node shows the status from before.
          NodeName home = new NodeName(node);
          boolean current = reporting().contains(home);
          boolean runs =
              "running".equals(row.status())
                  && !row.isHeld()
                  && (current || cluster.hasNoReports(home));
          return new GuestStatus(
              node,
              runs ? nowMs - uptime * 1000 : 0,
              "error".equals(row.haState()),
              own.stream()
                  .filter(DecisionText::isRecovery)
                  .mapToLong(past -> past.wallSeconds() * 1000)
                  .findFirst()
                  .orElse(0),
              own.stream()
                  .filter(DecisionText::isFromReplica)
                  .map(PastDecision::sentence)
                  .findFirst()
                  .orElse(""),
              !runs && !current && cluster.members().contains(home));
        });
  }

  @Override
  public List<Incident.DisplacedGuest> displaced(long lostMs) {
    return decisions().stream()
        .filter(past ->
            DecisionText.isDisplacement(past)
                && VmId.isValid(past.service().name())
                && past.wallSeconds() * 1000 + DECISION_SLACK_MS >= lostMs)
        .map(past ->
            new Incident.DisplacedGuest(
                past.service().toString(),
                Integer.parseInt(past.service().name()),
                past.sentence()))
        .toList();
  }

  /**
   * @throws InvalidInput if the manager's status is damaged
   */
  ImpairmentFacts impairments() throws IOException {
    LiveImpairments live = new LiveImpairments(cluster.ha(), cluster.view());
    // A node that has ordered its own reset may be offline by now.
    List<EvacuationOrder> orders =
        cluster.nodes().stream()
            .flatMap(node -> decisionsOf(node).stream())
            .flatMap(past -> EvacuationOrder.of(past).stream())
            .toList();
    return new ImpairmentFacts(live.ofNodes(), live.status(), orders, decisions());
  }

  /** The recent decisions of all nodes' HA daemons. */
  List<PastDecision> decisions() {
    if (decisions == null) {
      decisions =
          cluster.members().stream().sorted().flatMap(node -> decisionsOf(node).stream()).toList();
    }
    return decisions;
  }

  private List<PastDecision> decisionsOf(NodeName node) {
    return published.computeIfAbsent(
        node,
        _ ->
            cluster
                .view()
                .published(node, DecisionLogJson.KEY)
                .map(value ->
                    LOGS.of(ByteBuffer.wrap(value), _ -> List.copyOf(DecisionLogJson.parse(value))))
                .orElse(List.of()));
  }
}
