package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.ha.explain.PastDecision;

/**
 * Records incidents from observations of the cluster.
 *
 * <pre>
 * | state     | observation                                | next      | event
 * | none      | a node leaves as planned                   | none      |
 * | none      | a node is lost                             | suspected |
 * | none      | a node reports a past loss of quorum       | confirmed | QUORUM_LOST
 * | none      | a node reports a hold that has ended       | confirmed |
 * | suspected | it returns                                 | none      |
 * | suspected | it is fenced, or stays away for 15 s       | confirmed | LOST
 * | confirmed | another node is lost                       | confirmed | LOST
 * | confirmed | its HA guests run again, or 3 minutes pass | notified  | SETTLED
 * | notified  | its nodes are back                         | notified  | RETURNED
 * | notified  | its guests run too, or 10 more minutes     | closed    | ENDED, unless RETURNED
 * </pre>
 *
 * @param incidents oldest first
 * @param planned the offline nodes whose absence is no incident
 * @param impairments oldest first; release 0.3.0 ignores them
 */
public record Incidents(
    List<Incident> incidents, Set<String> planned, List<ImpairmentIncident> impairments) {
  public static final Incidents NONE = new Incidents(List.of(), Set.of(), List.of());

  /** Longer than a restart of Corosync, as in a package upgrade. */
  private static final long SUSPECTED_MS = 15_000;

  /** Longer than a failover by watchdog alone. */
  private static final long SETTLED_MS = 180_000;

  /** The nodes return from an outage at different times, and their holds share one message. */
  private static final long HOLDS_QUIET_MS = 30_000;

  private static final long CLOSED_MS = 600_000;

  /** Until then, a node that has returned may still show its guests' state from before. */
  private static final long REPUBLISHED_MS = 15_000;

  private static final int INCIDENTS_MAX = 50;

  /** Keeps the record within the size limit of a file in {@code /etc/pve}. */
  private static final int ENTRIES_MAX = 3000;

  /** What has happened. */
  public enum Kind {
    LOST,
    QUORUM_LOST,
    FENCED,
    FAILED_OVER,
    SETTLED,
    RETURNED,
    /** It was closed without the return of failed nodes. */
    ENDED
  }

  /**
   * @param subject a node's name or a VMID; empty text for the whole incident
   */
  public record Event(Kind kind, Incident incident, String subject) {}

  /** The next state, and what has happened since the last. */
  public record Step(Incidents state, List<Event> events) {}

  public Incidents {
    incidents = List.copyOf(incidents);
    planned = Set.copyOf(planned);
    impairments = List.copyOf(Objects.requireNonNullElse(impairments, List.of()));
  }

  /** The highest number of any incident; 0 if there is none. */
  public int lastNumber() {
    return Stream.concat(
            incidents.stream().map(Incident::number),
            impairments.stream().map(ImpairmentIncident::number))
        .reduce(0, Math::max);
  }

  /** After a step of {@link ImpairmentIncidents}. */
  public Incidents observing(ImpairmentFacts facts, long nowMs) {
    return new Incidents(incidents, planned, new ImpairmentIncidents(this, facts, nowMs).next());
  }

  /** Whether the decision is a part of an evacuation, whose message covers it. */
  public boolean reportsMove(PastDecision past) {
    long timeMs = past.wallSeconds() * 1000;
    return impairments.stream()
        .flatMap(one -> one.moves().stream())
        .filter(move -> move.sid().equals(past.service()) && timeMs >= move.orderedMs())
        .anyMatch(move ->
            move.outcome() == ImpairmentIncident.Outcome.MOVING
                || timeMs <= Math.max(move.orderedMs(), move.arrivedMs()));
  }

  /** The confirmed incidents, oldest first. */
  public List<Incident> confirmed() {
    return incidents.stream().filter(incident -> incident.number() > 0).toList();
  }

  /**
   * @param outages the reported losses of quorum, oldest first; repeating one changes nothing
   */
  public Step step(IncidentFacts facts, List<QuorumOutage> outages, long nowMs) {
    Map<String, IncidentFacts.Presence> nodes = facts.nodes();
    Set<String> stillPlanned = new HashSet<>();
    List<Incident> reported = incidents;
    for (QuorumOutage outage : outages) {
      reported = OutageMerge.merged(reported, outage, facts.detectionMs());
    }
    List<Incident> next = new ArrayList<>(HoldMerge.merged(reported, facts));
    new TreeMap<>(nodes)
        .forEach((node, presence) -> {
          if (presence != IncidentFacts.Presence.MEMBER && !isRecordedAsLost(next, node)) {
            if (presence == IncidentFacts.Presence.PLANNED || planned.contains(node)) {
              stillPlanned.add(node);
            } else {
              add(next, node, facts, nowMs);
            }
          }
        });
    List<Event> events = new ArrayList<>();
    List<Incident> followed = new ArrayList<>();
    int last = lastNumber();
    for (int i = 0; i < next.size(); i++) {
      Optional<Incident> now =
          next.get(i).closed()
              ? Optional.of(next.get(i))
              : follow(next.get(i), last + 1, nodes, facts, nowMs);
      if (now.isPresent()) {
        followed.add(now.get());
        last = Math.max(last, now.get().number());
        addEvents(
            i < incidents.size() ? Optional.of(incidents.get(i)) : Optional.empty(),
            now.get(),
            events);
      }
    }
    return new Step(new Incidents(pruned(followed), stillPlanned, impairments), events);
  }

  /** Whether an open incident lists this data loss of the guest. */
  public boolean reportsDataLoss(String vmid, String dataLoss) {
    return incidents.stream()
        .filter(incident -> !incident.closed())
        .flatMap(incident -> incident.guests().stream())
        .anyMatch(guest ->
            Integer.toString(guest.vmid()).equals(vmid) && guest.dataLoss().equals(dataLoss));
  }

  private static boolean isRecordedAsLost(List<Incident> incidents, String node) {
    return incidents.stream()
        .filter(incident -> !incident.closed())
        .flatMap(incident -> incident.nodes().stream())
        .anyMatch(lost -> lost.name().equals(node) && lost.returnedMs() == 0);
  }

  /** Nodes that fail before the first message is sent share one incident. */
  private static void add(List<Incident> incidents, String node, IncidentFacts facts, long nowMs) {
    Incident incident = Incident.suspected(facts.detectionMs());
    if (!incidents.isEmpty()
        && !incidents.getLast().notified()
        && incidents.getLast().nodes().stream().noneMatch(lost -> lost.name().equals(node))) {
      incident = incidents.removeLast();
    }
    Map<Integer, Incident.AffectedGuest> guests = new LinkedHashMap<>();
    incident.guests().forEach(guest -> guests.put(guest.vmid(), guest));
    // A guest that has failed over to this node is down again.
    for (Incident.AffectedGuest guest : facts.guestsOf(node)) {
      guests.merge(
          guest.vmid(), guest, (before, _) -> before.isAwaited() ? before : before.downAgain());
    }
    incidents.add(
        new Incident(
            incident.number(),
            incident.detectionMs(),
            Stream.concat(
                    incident.nodes().stream(),
                    Stream.of(new Incident.LostNode(node, nowMs, List.of(), "", 0, 0)))
                .toList(),
            List.copyOf(guests.values()),
            false,
            false,
            incident.quorumLoss(),
            incident.holds(),
            incident.displaced()));
  }

  /** Empty if it turns out to be no incident. */
  private static Optional<Incident> follow(
      Incident before,
      int nextNumber,
      Map<String, IncidentFacts.Presence> presence,
      IncidentFacts facts,
      long nowMs) {
    boolean certain =
        before.number() > 0 || before.quorumLoss().isPresent() || !before.holds().isEmpty();
    List<Incident.LostNode> nodes =
        before.nodes().stream()
            .map(node ->
                follow(
                    node, presence.get(node.name()) == IncidentFacts.Presence.MEMBER, facts, nowMs))
            // A node that returns before the incident is confirmed is no part of it.
            .filter(node -> certain || node.returnedMs() == 0 || node.provenMs() != 0)
            .toList();
    long lostMs =
        Stream.concat(
                nodes.stream().map(Incident.LostNode::lostMs),
                before.quorumLoss().map(Incident.QuorumLoss::lostMs).stream())
            .min(Long::compare)
            .orElse(nowMs);
    List<Incident.AffectedGuest> guests =
        before.guests().stream()
            .filter(guest ->
                before.quorumLoss().isPresent()
                    || nodes.stream().anyMatch(node -> node.name().equals(guest.from())))
            .map(guest ->
                guest.isAwaited() ? follow(guest, before, nodes, lostMs, facts, nowMs) : guest)
            .toList();
    boolean back =
        nodes.stream()
            .allMatch(node -> node.returnedMs() != 0 || !presence.containsKey(node.name()));
    boolean confirmed =
        certain
            || nodes.stream().anyMatch(node -> node.provenMs() != 0)
            || (!back && nowMs - lostMs >= SUSPECTED_MS);
    // The wait is known only once the epoch is open, and a later one is of another change.
    long detectionMs =
        certain && before.nodes().stream().noneMatch(node -> isJustLost(node, nowMs))
            ? before.detectionMs()
            : Math.max(before.detectionMs(), facts.detectionMs() + facts.voteWaitMs());
    if (!confirmed) {
      return back
          ? Optional.empty()
          : Optional.of(
              new Incident(
                  0,
                  detectionMs,
                  nodes,
                  guests,
                  false,
                  false,
                  Optional.empty(),
                  List.of(),
                  List.of()));
    }
    boolean settled =
        nowMs - Math.max(lostMs, before.regainedMs()) >= SETTLED_MS
            || guests.stream()
                .noneMatch(guest -> guest.managed() && guest.fate() == Incident.Fate.DOWN);
    boolean notified = before.notified() || (settled && !awaitsHolds(before, facts, nowMs));
    long returnedMs = nodes.stream().mapToLong(Incident.LostNode::returnedMs).max().orElse(0);
    boolean closed =
        notified
            && back
            && (guests.stream().noneMatch(Incident.AffectedGuest::isAwaited)
                || nowMs - Math.max(returnedMs, before.regainedMs()) >= CLOSED_MS);
    return Optional.of(
        new Incident(
            before.number() > 0 ? before.number() : nextNumber,
            detectionMs,
            nodes,
            guests,
            notified,
            closed,
            before.quorumLoss(),
            before.holds(),
            displaced(before, facts, lostMs)));
  }

  private static boolean isJustLost(Incident.LostNode node, long nowMs) {
    return node.provenMs() == 0 && node.returnedMs() == 0 && nowMs - node.lostMs() < SUSPECTED_MS;
  }

  /**
   * The history of decisions is short, so entries are kept. Those after its failovers belong to
   * another incident.
   */
  private static List<Incident.DisplacedGuest> displaced(
      Incident incident, IncidentFacts facts, long lostMs) {
    Map<Integer, Incident.DisplacedGuest> all = new TreeMap<>();
    incident.displaced().forEach(guest -> all.put(guest.vmid(), guest));
    if (!incident.notified()
        || incident.guests().stream()
            .anyMatch(
                guest -> guest.managed() && guest.isAwaited() && !all.containsKey(guest.vmid()))) {
      facts.displaced(lostMs).forEach(guest -> all.putIfAbsent(guest.vmid(), guest));
    }
    return List.copyOf(all.values());
  }

  /** The limit counts from the first hold's end, or a flapping link would never be notified. */
  private static boolean awaitsHolds(Incident incident, IncidentFacts facts, long nowMs) {
    List<Long> endsMs = incident.holds().stream().map(Incident.Hold::endMs).toList();
    long fromMs =
        Math.max(
            endsMs.stream().min(Long::compare).orElse(incident.lostMs()), incident.regainedMs());
    return nowMs - fromMs < SETTLED_MS
        && (facts.holds().ongoing()
            || endsMs.stream().anyMatch(endMs -> nowMs - endMs < HOLDS_QUIET_MS));
  }

  private static Incident.LostNode follow(
      Incident.LostNode node, boolean member, IncidentFacts facts, long nowMs) {
    if (node.returnedMs() != 0) {
      return node;
    }
    IncidentFacts.LedgerView fencing =
        facts
            .fencing(node.name(), node.lostMs())
            .orElse(new IncidentFacts.LedgerView(node.evidence(), "", 0));
    long lostMs =
        fencing.evidence().stream()
            .mapToLong(Incident.LedgerEntry::timeMs)
            .reduce(node.lostMs(), Math::min);
    boolean proven = node.provenMs() != 0;
    return new Incident.LostNode(
        node.name(),
        lostMs,
        fencing.evidence(),
        proven ? node.proof() : fencing.proof(),
        proven ? node.provenMs() : fencing.provenMs(),
        member ? nowMs : 0);
  }

  private static Incident.AffectedGuest follow(
      Incident.AffectedGuest guest,
      Incident incident,
      List<Incident.LostNode> nodes,
      long lostMs,
      IncidentFacts facts,
      long nowMs) {
    IncidentFacts.GuestStatus status = facts.guest(guest.vmid(), lostMs).orElse(null);
    if (status == null) {
      return new Incident.AffectedGuest(
          guest.type(),
          guest.vmid(),
          guest.name(),
          guest.from(),
          guest.managed(),
          Incident.Fate.REMOVED,
          "",
          guest.placedMs(),
          0,
          guest.dataLoss());
    }
    if (status.node().equals(guest.from()) && hasResumed(guest, incident, nodes)) {
      return guest.keptRunning();
    }
    boolean outdated =
        nodes.stream()
            .filter(node -> node.name().equals(status.node()))
            .anyMatch(node ->
                node.returnedMs() == 0
                    || nowMs - node.returnedMs() < REPUBLISHED_MS
                    // No guest outlives the fencing of its node, except by a hold.
                    || (status.startedMs() < node.provenMs() && !incident.survived(node)));
    boolean runs = status.startedMs() != 0 && !outdated;
    Incident.Fate fate =
        !runs
            ? (status.error() ? Incident.Fate.ERROR : Incident.Fate.DOWN)
            : status.startedMs() < lostMs
                    && (status.node().equals(guest.from()) || status.placedMs() == 0)
                ? Incident.Fate.KEPT_RUNNING
                : Incident.Fate.RESTARTED;
    return new Incident.AffectedGuest(
        guest.type(),
        guest.vmid(),
        guest.name(),
        guest.from(),
        guest.managed(),
        fate,
        runs || (fate == Incident.Fate.DOWN && status.unknown()) ? status.node() : "",
        guest.placedMs() != 0 ? guest.placedMs() : status.placedMs(),
        runs ? status.startedMs() : 0,
        guest.dataLoss().isEmpty() ? status.dataLoss() : guest.dataLoss());
  }

  /** A node reports its holds sooner than its guests' state can be trusted again. */
  private static boolean hasResumed(
      Incident.AffectedGuest guest, Incident incident, List<Incident.LostNode> nodes) {
    return nodes.stream()
        .filter(node -> node.name().equals(guest.from()) && node.returnedMs() != 0)
        .anyMatch(node -> incident.hasResumed(guest, node.lostMs()));
  }

  /** Nothing is reported of an incident before it is confirmed. */
  private static void addEvents(Optional<Incident> stored, Incident now, List<Event> events) {
    Set<List<Object>> known = new HashSet<>();
    stored.ifPresent(before ->
        happened(before).forEach(event -> known.add(List.of(event.kind(), event.subject()))));
    if (now.harmless() && stored.filter(Incident::notified).isEmpty()) {
      known.add(List.of(Kind.RETURNED, "")); // the first message says it all
      known.add(List.of(Kind.ENDED, ""));
    }
    happened(now).stream()
        .filter(event -> !known.contains(List.of(event.kind(), event.subject())))
        .forEach(events::add);
  }

  private static List<Event> happened(Incident incident) {
    List<Event> events = new ArrayList<>();
    if (incident.number() == 0) {
      return events;
    }
    incident.quorumLoss().ifPresent(_ -> events.add(new Event(Kind.QUORUM_LOST, incident, "")));
    for (Incident.LostNode node : incident.nodes()) {
      events.add(new Event(Kind.LOST, incident, node.name()));
      if (node.provenMs() != 0) {
        events.add(new Event(Kind.FENCED, incident, node.name()));
      }
    }
    incident.guests().stream()
        .filter(guest -> guest.fate() == Incident.Fate.RESTARTED && guest.managed())
        .forEach(guest ->
            events.add(new Event(Kind.FAILED_OVER, incident, Integer.toString(guest.vmid()))));
    if (incident.notified()) {
      events.add(new Event(Kind.SETTLED, incident, ""));
      if (!incident.nodes().isEmpty()
          && incident.nodes().stream().allMatch(node -> node.returnedMs() != 0)) {
        events.add(new Event(Kind.RETURNED, incident, ""));
      } else if (incident.closed()) {
        events.add(new Event(Kind.ENDED, incident, ""));
      }
    }
    return events;
  }

  private static List<Incident> pruned(List<Incident> incidents) {
    List<Incident> kept = new ArrayList<>(incidents);
    while (kept.size() > INCIDENTS_MAX
        || kept.stream().mapToInt(Incidents::entries).sum() > ENTRIES_MAX) {
      Optional<Incident> oldest =
          kept.subList(0, kept.size() - 1).stream().filter(Incident::closed).findFirst();
      if (oldest.isEmpty()) {
        break;
      }
      kept.remove(oldest.get());
    }
    return kept;
  }

  private static int entries(Incident incident) {
    return incident.guests().size()
        + incident.holds().size()
        + incident.displaced().size()
        + incident.nodes().stream().mapToInt(node -> node.evidence().size()).sum();
  }
}
