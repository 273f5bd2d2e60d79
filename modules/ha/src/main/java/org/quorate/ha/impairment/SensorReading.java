package org.quorate.ha.impairment;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a node has just measured. A facility that is not named has no fault, but is not known to
 * work.
 *
 * @param faults with their evidence
 * @param working storages and uplinks that are verified to work
 * @param unknown facilities that could not be measured this time
 * @param reloading the node's network is being reconfigured, so faults of uplinks and storages are
 *     expected
 * @param notes for the administrator
 * @param provisional the faults that were measured before the last of the {@link Disturbances}
 */
public record SensorReading(
    Map<Facility, String> faults,
    Set<Facility> working,
    Set<Facility> unknown,
    boolean reloading,
    List<SensorNote> notes,
    Set<Facility> provisional) {
  public static final SensorReading NOTHING = of(Map.of(), Set.of());

  public SensorReading {
    faults = Map.copyOf(faults);
    working = Set.copyOf(working);
    unknown = Set.copyOf(unknown);
    notes = List.copyOf(notes);
    provisional = Set.copyOf(provisional);
  }

  /** As a sensor returns it. */
  public SensorReading(
      Map<Facility, String> faults,
      Set<Facility> working,
      Set<Facility> unknown,
      boolean reloading,
      List<SensorNote> notes) {
    this(faults, working, unknown, reloading, notes, Set.of());
  }

  public static SensorReading of(Map<Facility, String> faults, Set<Facility> working) {
    return new SensorReading(faults, working, Set.of(), false, List.of());
  }

  /** What remains of this reading when its sensor fails or stalls. */
  public SensorReading outdated(String note) {
    return new SensorReading(
        Map.of(),
        Set.of(),
        union(unknown, faults.keySet()),
        false,
        List.of(SensorNote.unmonitored(note)));
  }

  /** Combines the readings of two sensors; a fault in either counts. */
  public SensorReading and(SensorReading other) {
    Map<Facility, String> allFaults = new HashMap<>(other.faults);
    allFaults.putAll(faults);
    Set<Facility> allUnknown = union(unknown, other.unknown);
    Set<Facility> allWorking = union(working, other.working);
    allWorking.removeAll(union(allUnknown, allFaults.keySet()));
    return new SensorReading(
        allFaults,
        allWorking,
        allUnknown,
        reloading || other.reloading,
        Stream.concat(notes.stream(), other.notes.stream()).toList(),
        union(provisional, other.provisional));
  }

  private static Set<Facility> union(Set<Facility> some, Set<Facility> others) {
    Set<Facility> all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }
}
