package org.quorate.ha.explain;

import java.util.Optional;
import org.quorate.ha.impairment.Impairment;
import org.quorate.model.ServiceId;

/**
 * An order to leave an impaired node. It is part of the guest's history, which outlasts a brief
 * fault.
 *
 * @param fault see {@link Impairment#fault}
 * @param live the guest is to keep running
 */
public record EvacuationOrder(ServiceId sid, String node, String fault, boolean live, long timeMs) {
  /** Empty for other decisions. */
  public static Optional<EvacuationOrder> of(PastDecision past) {
    return past.evacuation()
        .map(facts ->
            new EvacuationOrder(
                past.service(),
                facts.from(),
                facts.fault(),
                facts.live(),
                past.wallSeconds() * 1000));
  }
}
