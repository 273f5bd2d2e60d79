package org.quorate.health.incident;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One node's memory of a loss of quorum, during which nothing can be stored.
 *
 * <pre>
 * | state   | observation                                        | next
 * | joining | quorum                                             | quorate
 * | quorate | no quorum; nodes left as planned, no HA guest runs | joining
 * | quorate | no quorum                                          | lost
 * | lost    | quorum within 20 s                                 | quorate
 * | lost    | quorum                                             | ended
 * </pre>
 */
public sealed interface QuorumLossMemory {
  /**
   * Longer than a restart of Corosync, and than a quorate partition takes to record this node as
   * failed.
   */
  long DURATION_MIN_MS = 20_000;

  /** The node waits for quorum, as after a boot, a join or a planned shutdown of the others. */
  record Joining() implements QuorumLossMemory {}

  /** Nothing is to be reported. */
  record Quorate() implements QuorumLossMemory {}

  /** The outage lasts. */
  record Lost(QuorumOutage outage) implements QuorumLossMemory {}

  /** The outage is over; this state lasts until the caller has stored it. */
  record Ended(QuorumOutage outage) implements QuorumLossMemory {}

  default QuorumLossMemory step(String self, boolean quorate, IncidentFacts facts, long nowMs) {
    return switch (this) {
      case Joining _ -> quorate ? new Quorate() : this;
      case Quorate _ ->
          quorate
              ? this
              : begin(self, facts, nowMs).<QuorumLossMemory>map(Lost::new).orElse(new Joining());
      case Lost(QuorumOutage outage) -> quorate ? end(outage, nowMs) : this;
      case Ended _ -> this;
    };
  }

  private static QuorumLossMemory end(QuorumOutage outage, long nowMs) {
    return nowMs - outage.lostMs() < DURATION_MIN_MS
        ? new Quorate()
        : new Ended(
            new QuorumOutage(
                outage.witness(), outage.lostMs(), nowMs, outage.failed(), outage.guests()));
  }

  private static Optional<QuorumOutage> begin(String self, IncidentFacts facts, long nowMs) {
    List<String> failed = new ArrayList<>();
    List<Incident.AffectedGuest> guests = new ArrayList<>();
    new TreeMap<>(facts.nodes())
        .forEach((node, presence) -> {
          if (presence == IncidentFacts.Presence.LOST) {
            failed.add(node);
            guests.addAll(facts.guestsOf(node));
          } else if (presence == IncidentFacts.Presence.MEMBER) {
            facts.guestsOf(node).stream()
                .filter(Incident.AffectedGuest::managed)
                .forEach(guests::add);
          }
        });
    return failed.isEmpty() && guests.isEmpty()
        ? Optional.empty()
        : Optional.of(new QuorumOutage(self, nowMs, 0, failed, guests));
  }
}
