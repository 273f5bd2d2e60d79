package org.quorate.ha.storage;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.model.ServiceId;

/** Finds the guests that run in steady state on a node that cannot reach one of their storages. */
public final class ImpairedServices {
  private ImpairedServices() {}

  /**
   * Returns the impaired guests.
   *
   * @param reading the input of the LRM's last round
   * @param after the memory after that round
   */
  public static Map<ServiceId, StorageWatch.Impaired> of(
      PlacementReading placement, LrmReading reading, LrmMemory after) {
    Map<ServiceId, StorageWatch.Impaired> impaired = new TreeMap<>();
    Map<ServiceId, EvacuationVerdict> plan =
        EvacuationPlan.of(
            placement, after.seen(), Objects.requireNonNullElse(reading.services(), Map.of()));
    Set<ServiceId> steady = SteadyServices.of(plan.keySet(), reading, after).keySet();
    plan.forEach(
        (sid, verdict) -> {
          Impairment cause = verdict.cause();
          if (steady.contains(sid)
              && cause.kind() == ImpairmentKind.STORAGE
              && cause.stage() == Impairment.Stage.CONFIRMED) {
            impaired.put(
                sid,
                new StorageWatch.Impaired(
                    placement.impairments().policy(sid),
                    cause.phrase(),
                    verdict instanceof EvacuationVerdict.Stay stay
                        ? Optional.of(stay.reason().text())
                        : Optional.empty()));
          }
        });
    return impaired;
  }

  /** Marks those of the guests to be relocated whose end could not be proven. */
  public static Map<ServiceId, StorageWatch.Impaired> withProofs(
      Map<ServiceId, StorageWatch.Impaired> impaired, Predicate<ServiceId> canEnd) {
    Map<ServiceId, StorageWatch.Impaired> checked = new TreeMap<>(impaired);
    checked.replaceAll(
        (sid, how) ->
            how.leaves() && !canEnd.test(sid)
                ? how.stays(
                    "the node may hold writes for that file server. Restore the connection, or reset the node so that the guest fails over")
                : how);
    return checked;
  }
}
