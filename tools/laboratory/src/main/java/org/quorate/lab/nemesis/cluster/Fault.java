package org.quorate.lab.nemesis.cluster;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.quorate.lab.report.LabFailure;

/**
 * What can happen to one node, or with {@link #CUT_ALL} to all. {@link Injector} has the details.
 */
public enum Fault {
  PAUSE_CLUSTERFS,
  PAUSE_HA,
  PAUSE_API,
  PAUSE_COROSYNC,
  CRASH_CLUSTERFS,
  CRASH_HA,
  CRASH_API,
  CRASH_COROSYNC,
  STOP_CLUSTERFS,
  SLOW_DISK,
  HUNG_DISK,
  FAILING_DISK,
  CLOCK_FORWARD,
  CLOCK_BACK,
  CUT,
  CUT_ONE_WAY,
  CUT_LINK,
  CUT_NETWORKS,
  CUT_ALL;

  /** The fault that the command line calls so. */
  public static Fault named(String name) {
    List<Fault> all = Arrays.asList(values());
    return all.stream()
        .filter(fault -> fault.toString().equals(name))
        .findFirst()
        .orElseThrow(
            () -> new LabFailure("There is no fault '%s': choose from %s.".formatted(name, all)));
  }

  /** Whether it has a duration. A crashed daemon is restarted at once. */
  boolean lasts() {
    return !List.of(CRASH_CLUSTERFS, CRASH_HA, CRASH_API, CRASH_COROSYNC).contains(this);
  }

  /** Whether the node itself must keep its guests and its power, too. */
  boolean isHarmless() {
    return List.of(CLOCK_FORWARD, CLOCK_BACK, CUT_LINK).contains(this);
  }

  /**
   * Whether the node cannot report that its guests are held, and so may be reset or powered off.
   */
  boolean silencesNode() {
    return this == PAUSE_HA || this == CUT_NETWORKS;
  }

  /** Whether no node has quorum while it lasts. */
  boolean isOutage() {
    return this == CUT_ALL;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
