package org.quorate.health.checks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.corosync.conf.ConfSettings;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.ha.files.FenceDrills;
import org.quorate.health.AffectedGuests;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.Words;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;

/** The checks of membership and votes: {@code quorum}, {@code nodes} and {@code qdevice}. */
public record QuorumChecks(ClusterFacts cluster) {
  /** Longer than a server's reboot. */
  private static final Duration PLANNED_ABSENCE = Duration.ofMinutes(30);

  /** Longer than the start of the daemons, also during a package upgrade. */
  private static final Duration DAEMON_START = Duration.ofMinutes(2);

  /** A server's firmware and boot, until Corosync runs. */
  private static final Duration BOOT = Duration.ofMinutes(10);

  /** Findings that an offline node explains name this cause. */
  static String offline(Object node) {
    return "nodes/offline:" + node;
  }

  /**
   * The same for a member whose cluster file system does not respond, or stores no changes. A node
   * that is only silent, as without its quorate-api, explains nothing.
   */
  static String[] sick(ClusterInfo info, String node) {
    return Stream.concat(
            Stream.of(notStoring(node)),
            info.unresponsive().stream()
                .filter(one -> node.equals("*") || node.equals(one.value()))
                .map(QuorumChecks::silent))
        .toArray(String[]::new);
  }

  static String[] offlineOrSick(ClusterInfo info, String node) {
    return Stream.concat(Stream.of(offline(node)), Stream.of(sick(info, node)))
        .toArray(String[]::new);
  }

  private static String notStoring(Object node) {
    return "nodes/clusterfs:" + node;
  }

  static String silent(NodeName node) {
    return "nodes/silent:" + node;
  }

  public CheckOutcome quorum() throws IOException {
    ClusterInfo info = cluster.info();
    if (!info.clustered()) {
      return CheckOutcome.unused(Message.of("health.quorum.unused", "standalone node"));
    }
    SortedSet<NodeName> members = cluster.members();
    if (!info.quorate()) {
      return CheckOutcome.of(Message.EMPTY, List.of(lost(info.node(), cluster.except(members))));
    }
    if (witness().isPresent() && withoutWitness().isEmpty() && !witnessVotes()) {
      return CheckOutcome.unknown(
          Message.of(
              "health.quorum.vote-unknown",
              "quorate, but not every node has reported the QDevice's vote"));
    }
    if (splitsIntoTwoQuorums(members)) {
      return CheckOutcome.of(
          Message.EMPTY,
          List.of(
              Finding.warning(
                      "quorum/two-node",
                      Message.of(
                          "finding.quorum.two-node",
                          "both nodes keep quorum if their link fails, so a guest may run on both"),
                      Message.of(
                          "remedy.quorum.two-node",
                          "Add a third vote: another node, or a QDevice with 'pvecm qdevice setup ADDRESS'."))
                  .notifiedAfter(PLANNED_ABSENCE)));
    }
    int margin = margin();
    Message summary =
        Message.of(
            "health.quorum.ok",
            "quorate with {members} of {nodes} {nodes|node|nodes}; tolerates {margin} {margin|node failure|node failures}",
            members.size(),
            info.nodes().size(),
            margin);
    if (margin > 0 || info.nodes().size() == 1) {
      return CheckOutcome.of(summary, List.of());
    }
    return CheckOutcome.of(
        summary,
        List.of(
            Finding.warning(
                    "quorum/margin",
                    Message.of(
                        "finding.quorum.margin", "the cluster loses quorum if one more node fails"),
                    Message.of(
                        "remedy.quorum.margin",
                        "Add a third vote: another node, or a QDevice with 'pvecm qdevice setup ADDRESS'."))
                .causedBy(offlineOrSick(info, "*"))
                .causedBy("qdevice/*")
                .notifiedAfter(PLANNED_ABSENCE))); // a cluster grows node by node
  }

  /** With {@code two_node}, a node cannot tell a failed link from the failure of the other node. */
  private boolean splitsIntoTwoQuorums(SortedSet<NodeName> members) throws IOException {
    ConfiguredVotes votes = votes();
    return members.size() == 2
        && members.stream().allMatch(node -> votes.count(members, Set.of(node), false).isQuorate());
  }

  private Finding lost(NodeName node, SortedSet<NodeName> missing) {
    Message title =
        missing.isEmpty()
            ? Message.of("finding.quorum.lost", "node {node} has no quorum", node)
            : Message.of(
                "finding.quorum.lost.unreachable",
                "node {node} has no quorum: it cannot reach {nodes}",
                node,
                Words.listed(missing));
    List<AffectedGuests.Guest> down =
        haGuests(node, row -> row.isHeld() || "stopped".equals(row.status()));
    boolean holds = !haGuests(node, row -> row.isHeld()).isEmpty();
    Message why =
        holds
            ? Message.of(
                "health.quorum.holds",
                "Held guests resume when quorum returns, unless other nodes have taken them over.")
            : down.isEmpty()
                ? Message.EMPTY
                : Message.of(
                    "health.quorum.stops",
                    "A node without quorum stops its HA guests, because other nodes may take them over.");
    return Finding.critical(
            "quorum/lost",
            title,
            why.then(
                " ",
                Message.of(
                    "remedy.quorum.lost",
                    "No guest can be started and no setting changed here. Bring the other nodes online, or repair the cluster links; see 'pvecm status'.")))
        .about(Finding.NODE, node)
        .affecting(
            holds
                ? Message.of(
                    "health.quorum.held-guests", "HA guests that are held or stopped on this node")
                : Message.of(
                    "health.quorum.stopped-guests", "HA guests that are stopped on this node"),
            down)
        .notifiedAfter(Duration.ofSeconds(10));
  }

  private List<AffectedGuests.Guest> haGuests(NodeName node, Predicate<ReportedGuest> matches) {
    try {
      return cluster.guestsOn(node, cluster.startedByHa().and(matches));
    } catch (IOException | UncheckedIOException | InvalidInput | Refused unreadable) {
      return List.of(); // the loss of quorum must be reported all the same
    }
  }

  /** How many more nodes can fail, whichever they are, before quorum is lost. */
  public int margin() throws IOException {
    ConfiguredVotes votes = votes();
    SortedSet<NodeName> members = cluster.members();
    boolean witness = witnessVotes();
    SortedSet<NodeName> storing = cluster.storing();
    int margin = storing.size();
    for (NodeName first : storing) {
      List<NodeName> left = new ArrayList<>(storing);
      left.sort(
          Comparator.comparing((NodeName node) -> !node.equals(first))
              .thenComparing(node -> -votes.nodes().getOrDefault(node, 0)));
      int lost = 0;
      while (lost + 1 < left.size()
          && votes.count(members, left.subList(lost + 1, left.size()), witness).isQuorate()) {
        lost++;
      }
      margin = Math.min(margin, lost);
    }
    return margin;
  }

  /** Whether the other members keep quorum while this node is down. */
  public boolean canSpare(NodeName node) throws IOException {
    SortedSet<NodeName> others = cluster.storing();
    others.remove(node);
    return votes().count(cluster.members(), others, witnessVotes()).isQuorate();
  }

  private ConfiguredVotes votes() throws IOException {
    return ConfiguredVotes.parse(cluster.corosyncConf()).including(cluster.nodes());
  }

  /** A vote that a member has not reported does not count. */
  private boolean witnessVotes() {
    return cluster.members().stream()
        .allMatch(node ->
            cluster.published(node, ConfiguredVotes.WITNESS_KEY).filter(Flag::isOn).isPresent());
  }

  private List<NodeName> withoutWitness() {
    return cluster.members().stream()
        .filter(node ->
            cluster.published(node, ConfiguredVotes.WITNESS_KEY).filter(Flag::isOff).isPresent())
        .toList();
  }

  public CheckOutcome nodes() throws IOException {
    ClusterInfo info = cluster.info();
    Set<NodeName> reporting = cluster.reporting().reports().keySet();
    Map<NodeName, String> refusals = cluster.refusals();
    List<NodeName> unresponsive = info.unresponsive();
    List<NodeName> withHungDisk = info.withHungDisk();
    List<Finding> findings = new ArrayList<>();
    for (ClusterNode node : info.nodes()) {
      if (!ClusterResources.isOnline(info, node)) {
        findings.add(offlineFinding(node.name()).about(Finding.NODE, node.name()));
      } else if (refusals.containsKey(node.name())) {
        findings.add(
            Finding.critical(
                    notStoring(node.name()),
                    Message.of(
                        "finding.nodes.refuses",
                        "node {node} refuses changes of /etc/pve: {reason}",
                        node.name(),
                        Message.verbatim(refusals.get(node.name()))),
                    Message.of("remedy.nodes.refuses", "Run 'pvecm status' on that node."))
                .about(Finding.NODE, node.name())
                .notifiedAfter(DAEMON_START));
      } else if (withHungDisk.contains(node.name())) {
        findings.add(
            Finding.critical(
                    notStoring(node.name()),
                    Message.of(
                        "finding.nodes.disk-hangs",
                        "the disk that stores /etc/pve hangs on node {node}",
                        node.name()),
                    Message.of("remedy.nodes.disk-hangs", "Check its system disk and its load."))
                .about(Finding.NODE, node.name())
                .notifiedAfter(DAEMON_START));
      } else if (!reporting.contains(node.name()) && cluster.reporting().isStarting(node.name())) {
        findings.add(starting(silent(node.name()), node.name()).notifiedAfter(DAEMON_START));
      } else if (unresponsive.contains(node.name()) && !cluster.leftOnPurpose(node.name())) {
        findings.add(
            Finding.critical(
                    silent(node.name()),
                    Message.of(
                        "finding.nodes.unresponsive",
                        "quorate-clusterfs does not respond on node {node}",
                        node.name()),
                    Message.of(
                        "remedy.nodes.unresponsive",
                        "If it has just booted, wait a minute. Run 'systemctl status quorate-clusterfs' on that node. Check its system disk and its load. If the daemon hangs, restart it."))
                .about(Finding.NODE, node.name())
                .notifiedAfter(DAEMON_START));
      } else if (!reporting.contains(node.name())) {
        findings.add(
            Finding.warning(
                    silent(node.name()),
                    Message.of(
                        "finding.nodes.silent",
                        "node {node} does not report its status",
                        node.name()),
                    Message.of(
                        "remedy.nodes.silent",
                        "If it has just booted, wait a minute. Run 'systemctl status quorate-api' on that node. If it runs Quorate 0.2.0 or earlier, upgrade it."))
                .about(Finding.NODE, node.name())
                .notifiedAfter(DAEMON_START));
      }
    }
    return CheckOutcome.of(
        Message.of("health.nodes.ok", "{count} {count|node|nodes} online", info.nodes().size()),
        findings);
  }

  /** It has the ID of the finding that it becomes if the start takes too long. */
  private Finding starting(String id, NodeName node) throws IOException {
    return Finding.warning(
            id,
            bootsAfterDrill(node)
                ? Message.of(
                    "finding.nodes.starting.drill",
                    "node {node} is starting after a fencing drill",
                    node)
                : Message.of("finding.nodes.starting", "node {node} is starting", node),
            Message.of("remedy.nodes.starting", "Wait until it has booted and its daemons run."))
        .about(Finding.NODE, node);
  }

  /** A drill ends after its node has left, so it does not explain a later absence. */
  private boolean bootsAfterDrill(NodeName node) throws IOException {
    Optional<Instant> left = cluster.reporting().leftAt(node);
    return left.isPresent()
        && cluster.clock().instant().isBefore(left.get().plus(BOOT))
        && new FenceDrills(cluster.ha())
            .last(node)
            .filter(drill -> drill.passed() && drill.timeSeconds() >= left.get().getEpochSecond())
            .isPresent();
  }

  private Finding offlineFinding(NodeName node) throws IOException {
    if (cluster.leftOnPurpose(node)) {
      return Finding.warning(
              offline(node),
              Message.of("finding.nodes.shut-down", "node {node} was shut down", node),
              Message.of("remedy.nodes.shut-down", "Power it on when the work is done."))
          .notifiedAfter(PLANNED_ABSENCE);
    }
    if (bootsAfterDrill(node)) {
      return starting(offline(node), node).notNotified();
    }
    // A guest that has failed over belongs to its new node.
    Set<String> ran =
        new PublishedStatus(cluster.view())
            .guests(node).entrySet().stream()
                .filter(guest -> "running".equals(guest.getValue().get("status")))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    Finding failed =
        Finding.critical(
                offline(node),
                Message.of("finding.nodes.offline", "node {node} is offline", node),
                Message.of("remedy.nodes.offline", "Check its power and its cluster links."))
            .affecting(
                Message.of("health.nodes.guests", "Guests that ran there and have not failed over"),
                cluster.guestsOn(node, row -> ran.contains(row.vmid().toString())));
    // The failure of a running node is reported as an incident.
    return cluster.hasRun(node)
        ? failed.notNotified()
        : failed.notifiedAfter(Duration.ofMinutes(10));
  }

  /** The QDevice's address; empty if the cluster has none. */
  public Optional<String> witness() throws IOException {
    return ConfSettings.of(cluster.corosyncConf())
        .section("quorum")
        .section("device")
        .section("net")
        .get("host");
  }

  public CheckOutcome qdevice() throws IOException {
    Optional<String> host = witness();
    if (host.isEmpty()) {
      return CheckOutcome.unused(Message.of("health.qdevice.unused", "no QDevice is configured"));
    }
    List<NodeName> known =
        cluster.reporting().reports().keySet().stream()
            .filter(node -> cluster.published(node, ConfiguredVotes.WITNESS_KEY).isPresent())
            .toList();
    List<NodeName> missing = withoutWitness().stream().filter(known::contains).toList();
    List<Finding> findings =
        missing.isEmpty()
            ? List.of()
            : List.of(
                Finding.warning(
                    "qdevice/vote",
                    Message.of(
                        "finding.qdevice",
                        "the QDevice {host} does not vote for {nodes}",
                        host.get(),
                        Words.listed(missing)),
                    Message.of(
                        "remedy.qdevice",
                        "Run 'systemctl status corosync-qnetd' on the QDevice host, and 'pvecm qdevice status' on the nodes.")));
    return CheckOutcome.of(
            Message.of("health.qdevice.ok", "the QDevice {host} votes", host.get()), findings)
        .without(cluster.except(known));
  }
}
