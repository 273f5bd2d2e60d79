package org.quorate.ha.impairment;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * When this node was last in a state that distorts its readings. An action that costs a guest its
 * memory needs a reading that began after that, whichever sensor or probe took it. Times are on the
 * node's monotonic clock.
 *
 * @param lastMs it had no quorum, a guest waited for a lease or resumed, or a barrier was closed
 * @param barrierMs it blocked its own traffic to a storage
 */
public record Disturbances(long lastMs, long barrierMs) {
  public static final Disturbances NONE = new Disturbances(Long.MIN_VALUE, Long.MIN_VALUE);

  /** With a disturbance at that time. */
  public Disturbances at(long nowMs) {
    return new Disturbances(Math.max(lastMs, nowMs), barrierMs);
  }

  /** With a barrier that is closed at that time. */
  public Disturbances barrierAt(long nowMs) {
    return new Disturbances(Math.max(lastMs, nowMs), Math.max(barrierMs, nowMs));
  }

  /** Whether a reading that began at that time may lead to an action. */
  public boolean precede(long beganMs) {
    return lastMs < beganMs;
  }

  /**
   * What counts of a reading that began at that time. The faults of an older one start no grace
   * period, and those that the node's own barrier may have caused are unknown.
   */
  public SensorReading filter(SensorReading reading, long beganMs) {
    if (precede(beganMs)) {
      return reading;
    }
    Map<Facility, String> faults = new HashMap<>(reading.faults());
    Set<Facility> unknown = new HashSet<>(reading.unknown());
    for (Facility facility : reading.faults().keySet()) {
      if (facility.kind() == ImpairmentKind.STORAGE && barrierMs >= beganMs) {
        faults.remove(facility);
        unknown.add(facility);
      }
    }
    return new SensorReading(
        faults, reading.working(), unknown, reading.reloading(), reading.notes(), faults.keySet());
  }
}
