package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds a node's report of a loss of quorum to the incidents. */
final class OutageMerge {
  /** The nodes notice a change of membership at different times, and by different clocks. */
  static final long SLACK_MS = 10_000;

  private OutageMerge() {}

  /** The incidents with this outage, unless they have it or only its witness was cut off. */
  static List<Incident> merged(List<Incident> incidents, QuorumOutage outage, long detectionMs) {
    if (incidents.stream().anyMatch(incident -> explains(incident, outage))) {
      return incidents;
    }
    List<Incident> next = new ArrayList<>(incidents);
    Incident incident = Incident.suspected(detectionMs);
    // The nodes that are still offline may have been noticed before the report arrived.
    if (!next.isEmpty() && !next.getLast().notified() && next.getLast().quorumLoss().isEmpty()) {
      incident = next.removeLast();
    }
    Set<String> earlier =
        next.stream()
            .filter(other -> !other.closed())
            .flatMap(other -> other.nodes().stream())
            .filter(node -> node.lostMs() < outage.lostMs())
            .filter(node -> node.returnedMs() == 0 || node.returnedMs() > outage.lostMs())
            .map(Incident.LostNode::name)
            .collect(Collectors.toSet());
    Map<String, Incident.LostNode> nodes = new LinkedHashMap<>();
    incident.nodes().forEach(node -> nodes.put(node.name(), node));
    outage.failed().stream()
        .filter(name -> !earlier.contains(name))
        .forEach(name ->
            nodes.merge(
                name,
                new Incident.LostNode(name, outage.lostMs(), List.of(), "", 0, 0),
                (known, _) -> known.lostBy(outage.lostMs())));
    Map<Integer, Incident.AffectedGuest> guests = new LinkedHashMap<>();
    incident.guests().forEach(guest -> guests.put(guest.vmid(), guest));
    outage.guests().stream()
        .filter(guest -> !earlier.contains(guest.from()))
        .forEach(guest -> guests.merge(guest.vmid(), guest, (known, _) -> known.downAgain()));
    next.add(
        new Incident(
            incident.number(),
            incident.detectionMs(),
            List.copyOf(nodes.values()),
            List.copyOf(guests.values()),
            false,
            false,
            Optional.of(
                new Incident.QuorumLoss(outage.witness(), outage.lostMs(), outage.regainedMs())),
            incident.holds(),
            incident.displaced()));
    return next;
  }

  /** Only a quorate partition can have recorded the witness as failed during the outage. */
  private static boolean explains(Incident incident, QuorumOutage outage) {
    return incident
            .quorumLoss()
            .filter(
                loss -> loss.lostMs() < outage.regainedMs() && outage.lostMs() < loss.regainedMs())
            .isPresent()
        || incident.nodes().stream()
            .anyMatch(node ->
                node.name().equals(outage.witness())
                    && node.lostMs() < outage.regainedMs()
                    && ((node.returnedMs() == 0 && !incident.closed())
                        || node.returnedMs() > outage.lostMs() + SLACK_MS));
  }
}
