package org.quorate.ha.impairment;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.quorate.ha.impairment.Impairment.Stage;

/**
 * Turns a node's readings into impairments, with hysteresis in both directions. {@code
 * ImpairmentWatchTest} reads this table:
 *
 * <pre>
 * | from       | to         | trigger                                                       |
 * | healthy    | suspected  | a fault is measured                                           |
 * | suspected  | confirmed  | it was measured throughout its grace period                   |
 * | suspected  | recovering | it has ended                                                  |
 * | confirmed  | suspected  | it cannot be measured, or the node or network was disturbed   |
 * | confirmed  | recovering | it has ended                                                  |
 * | recovering | suspected  | it is measured again                                          |
 * | recovering | healthy    | after the hold-down time, which each confirmed fault doubles  |
 * </pre>
 *
 * @param tracked the facilities that had a fault within {@link #FORGOTTEN_MS}
 */
public record ImpairmentWatch(Map<Facility, Tracked> tracked) {
  public static final ImpairmentWatch INITIAL = new ImpairmentWatch(Map.of());

  /** Spanning tree forwards at most 50 s after the carrier has returned. */
  public static final long HOLD_DOWN_MS = 60_000;

  /**
   * After a long outage of a storage, the nodes reconnect within this time of each other: TCP
   * retries every two minutes. The first must not take the guests of the last.
   */
  private static final long RECONNECT_MS = 180_000;

  /** The longest hold-down time is 32 minutes. */
  private static final int DOUBLINGS_MAX = 5;

  /** A fault this long after the last one counts as unrelated. */
  private static final long FORGOTTEN_MS = 7_200_000;

  /**
   * One facility; all times are on the node's monotonic clock.
   *
   * @param sinceMs when the fault began, or ended
   * @param measuredMs since when the fault has been measured without a gap; once it has ended, when
   *     it began
   * @param confirmations how often a fault was confirmed
   */
  public record Tracked(
      Stage stage, long sinceMs, long measuredMs, int confirmations, String detail) {
    private boolean isOverFor(long durationMs, long nowMs) {
      return stage == Stage.RECOVERING && nowMs - sinceMs >= durationMs;
    }

    private long holdDownMs(ImpairmentKind kind) {
      long doubledMs = HOLD_DOWN_MS << Math.clamp(confirmations - 1L, 0, DOUBLINGS_MAX);
      return kind == ImpairmentKind.STORAGE
          ? Math.max(doubledMs, Math.min(sinceMs - measuredMs, RECONNECT_MS))
          : doubledMs;
    }
  }

  public ImpairmentWatch {
    tracked = Map.copyOf(tracked);
  }

  /** Takes over the lasting faults of the previous daemon. Their grace periods begin again. */
  public ImpairmentWatch resumed(List<Impairment> lasting, long nowMs) {
    Map<Facility, Tracked> next = new HashMap<>(tracked);
    for (Impairment one : lasting) {
      // Reported pressure is no peak.
      int confirmations = one.kind() == ImpairmentKind.PRESSURE ? 1 : 0;
      next.put(
          one.facility(),
          new Tracked(
              Stage.SUSPECTED, nowMs - one.seconds() * 1000, nowMs, confirmations, one.detail()));
    }
    return new ImpairmentWatch(next);
  }

  /** Call with each new reading of all sensors, and about once a second during a fault. */
  public ImpairmentWatch step(SensorReading reading, ImpairmentSettings settings, long nowMs) {
    Map<Facility, Tracked> next = new HashMap<>(tracked);
    next.values().removeIf(one -> one.isOverFor(FORGOTTEN_MS, nowMs));
    for (Facility faulty : reading.faults().keySet()) {
      next.putIfAbsent(faulty, new Tracked(Stage.SUSPECTED, nowMs, nowMs, 0, ""));
    }
    next.replaceAll((facility, one) -> next(facility, one, reading, settings, nowMs));
    return new ImpairmentWatch(next);
  }

  private static Tracked next(
      Facility facility,
      Tracked one,
      SensorReading reading,
      ImpairmentSettings settings,
      long nowMs) {
    String fault = reading.faults().get(facility);
    int count = one.confirmations();
    if (one.stage() == Stage.RECOVERING) {
      return fault == null ? one : new Tracked(Stage.SUSPECTED, nowMs, nowMs, count, fault);
    }
    if ((reading.reloading() && !facility.kind().concernsAllGuests())
        || reading.provisional().contains(facility)
        || (fault == null && reading.unknown().contains(facility))) {
      String detail = one.detail().isEmpty() && fault != null ? fault : one.detail();
      return new Tracked(Stage.SUSPECTED, one.sinceMs(), nowMs, count, detail);
    }
    if (fault == null) {
      return new Tracked(Stage.RECOVERING, nowMs, one.sinceMs(), count, "");
    }
    boolean confirms =
        one.stage() == Stage.SUSPECTED
            && nowMs - one.measuredMs() >= settings.graceSeconds(facility.kind()) * 1000L;
    return confirms
        ? new Tracked(Stage.CONFIRMED, one.sinceMs(), one.measuredMs(), count + 1, fault)
        : new Tracked(one.stage(), one.sinceMs(), one.measuredMs(), count, fault);
  }

  /** Whether a fault of this kind has outlasted its grace period. */
  public boolean confirms(ImpairmentKind kind) {
    return tracked.entrySet().stream()
        .anyMatch(one -> one.getKey().kind() == kind && one.getValue().stage() == Stage.CONFIRMED);
  }

  /** The report after a step with this reading. Pressure is normal unless it lasts. */
  public ImpairmentReport report(SensorReading reading, long nowMs) {
    List<Impairment> impairments = new ArrayList<>();
    tracked.forEach((facility, one) -> {
      boolean peak = facility.kind() == ImpairmentKind.PRESSURE && one.confirmations() == 0;
      if (!peak && !one.isOverFor(one.holdDownMs(facility.kind()), nowMs)) {
        impairments.add(
            new Impairment(facility, one.stage(), (nowMs - one.sinceMs()) / 1000, one.detail()));
      }
    });
    return new ImpairmentReport(
        impairments, reading.working(), reading.reloading(), reading.notes(), false, false);
  }
}
