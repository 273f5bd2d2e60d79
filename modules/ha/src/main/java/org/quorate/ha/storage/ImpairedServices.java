package org.quorate.ha.storage;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.probe.SteadyServices;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.model.ServiceId;

/** Finds the guests of a node that cannot reach one of their storages. */
public final class ImpairedServices {
  private ImpairedServices() {}

  /**
   * Returns the impaired guests that the LRM could stop.
   *
   * @param reading the input of the LRM's last round
   * @param after the memory after that round
   */
  public static Map<ServiceId, StorageWatch.Impaired> of(
      PlacementReading placement, LrmReading reading, LrmMemory after) {
    Map<ServiceId, StorageWatch.Impaired> impaired = all(placement, reading, after);
    impaired.keySet().retainAll(SteadyServices.of(impaired.keySet(), reading, after).keySet());
    return impaired;
  }

  /** Includes those that have crashed, or whose stop hangs: their writes may be queued too. */
  public static Map<ServiceId, StorageWatch.Impaired> all(
      PlacementReading placement, LrmReading reading, LrmMemory after) {
    Map<ServiceId, StorageWatch.Impaired> impaired = new TreeMap<>();
    if (after.state() != LrmState.ACTIVE
        || after.mode() != LrmMode.ACTIVE
        || after.shutdown() != null) {
      return impaired;
    }
    Map<ServiceId, EvacuationVerdict> plan =
        EvacuationPlan.of(
            placement, after.seen(), Objects.requireNonNullElse(reading.services(), Map.of()));

    plan.forEach((sid, verdict) -> {
      Impairment cause = verdict.cause();
      if (Objects.requireNonNull(after.seen().services().get(sid)).node().equals(reading.self())
          && !reading.held().contains(sid)
          && cause.kind() == ImpairmentKind.STORAGE
          && cause.stage() == Impairment.Stage.CONFIRMED) {
        impaired.put(
            sid,
            new StorageWatch.Impaired(
                placement.impairments().policy(sid),
                cause.fault(),
                cause.phrase().text(),
                verdict instanceof EvacuationVerdict.Stay stay
                    ? Optional.of(stay.reason().message().text())
                    : Optional.empty()));
      }
    });
    return impaired;
  }
}
