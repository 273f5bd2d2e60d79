package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Adds the nodes' reports of ended holds to the incidents. */
final class HoldMerge {
  private HoldMerge() {}

  /**
   * A hold joins the incident that caused it, or begins one. Repeating a report changes nothing.
   */
  static List<Incident> merged(List<Incident> incidents, IncidentFacts facts) {
    Set<Incident.Hold> known = new HashSet<>();
    incidents.forEach(incident -> known.addAll(incident.holds()));
    List<Incident> next = new ArrayList<>(incidents);
    for (Incident.Hold hold :
        facts.holds().ended().stream()
            .sorted(Comparator.comparingLong(Incident.Hold::sinceMs))
            .toList()) {
      if (known.add(hold)) {
        add(next, hold, facts);
      }
    }
    return next;
  }

  private static void add(List<Incident> incidents, Incident.Hold hold, IncidentFacts facts) {
    for (int i = incidents.size() - 1; i >= 0; i--) {
      if (explains(incidents.get(i), hold) && accepts(incidents.get(i), hold)) {
        incidents.set(i, incidents.get(i).with(hold));
        return;
      }
    }
    if (!incidents.isEmpty()
        && hold.endMs() < incidents.getFirst().lostMs()
        && incidents.getFirst().number() > 1) {
      return; // its incident has been pruned
    }
    boolean shared = !incidents.isEmpty() && !incidents.getLast().notified();
    incidents.add(
        (shared ? incidents.removeLast() : Incident.suspected(facts.detectionMs())).with(hold));
  }

  /**
   * A message that has been sent covers neither a later hold, nor a guest's loss if it said that
   * there was none.
   */
  private static boolean accepts(Incident incident, Incident.Hold hold) {
    if (!incident.notified()) {
      return true;
    }
    boolean again =
        incident.holds().stream()
            .anyMatch(other -> other.vmid() == hold.vmid() && other.node().equals(hold.node()));
    return !again && (hold.resumed() || !incident.harmless());
  }

  private static boolean explains(Incident incident, Incident.Hold hold) {
    return incident.quorumLoss().stream()
            .anyMatch(loss -> overlaps(hold, loss.lostMs(), loss.regainedMs()))
        || incident.holds().stream()
            .anyMatch(other -> overlaps(hold, other.sinceMs(), other.endMs()))
        || incident.nodes().stream()
            .filter(node -> node.name().equals(hold.node()))
            .anyMatch(node ->
                overlaps(
                    hold,
                    node.lostMs(),
                    node.returnedMs() == 0 && !incident.closed()
                        ? hold.endMs()
                        : node.returnedMs()));
  }

  private static boolean overlaps(Incident.Hold hold, long fromMs, long toMs) {
    return hold.sinceMs() < toMs + OutageMerge.SLACK_MS
        && fromMs < hold.endMs() + OutageMerge.SLACK_MS;
  }
}
