package org.quorate.ha.scheduling;

/**
 * A service's resource demand.
 *
 * @param cpus processor cores; 0 in a maximum means all cores of its node
 * @param memoryBytes RAM
 */
public record Demand(double cpus, long memoryBytes) {
  /** Nothing at all. */
  public static final Demand NONE = new Demand(0, 0);

  public Demand plus(Demand other) {
    return new Demand(cpus + other.cpus, memoryBytes + other.memoryBytes);
  }
}
