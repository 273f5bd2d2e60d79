package org.quorate.health.incident;

import java.util.List;
import java.util.Optional;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.EvacuationOrder;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * What {@link ImpairmentIncidents} observes.
 *
 * @param orders may be recorded already
 * @param decisions the recent ones of all nodes
 */
public record ImpairmentFacts(
    Impairments impairments,
    ManagerStatus status,
    List<EvacuationOrder> orders,
    List<PastDecision> decisions) {
  /** Empty if the node no longer reports it. */
  Optional<Impairment> fault(String node, String fault) {
    return NodeName.of(node).map(impairments::of).orElse(List.of()).stream()
        .filter(one -> one.isActive() && one.fault().equals(fault))
        .findFirst();
  }

  /** Whether the guest has failed over since that time. */
  boolean wasRecovered(ServiceId sid, long sinceMs) {
    return decisions.stream()
        .anyMatch(past ->
            past.service().equals(sid)
                && past.wallSeconds() * 1000 >= sinceMs
                && DecisionText.isRecovery(past));
  }
}
