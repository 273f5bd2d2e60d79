package org.quorate.ha.scheduling;

/**
 * A node's usage and capacity.
 *
 * @param cpus cores in use
 * @param maxCpus total cores
 * @param memoryBytes memory in use
 * @param maxMemoryBytes total memory
 */
public record NodeLoad(double cpus, double maxCpus, long memoryBytes, long maxMemoryBytes) {

  /** CPU utilization, 1 = all cores. */
  public double cpuLoad() {
    return cpus / maxCpus;
  }

  /** Memory utilization, 1 = all memory. */
  public double memoryLoad() {
    return (double) memoryBytes / maxMemoryBytes;
  }

  /** The mean of both. */
  double load() {
    return (cpuLoad() + memoryLoad()) / 2;
  }

  public NodeLoad plus(Demand demand) {
    return new NodeLoad(
        cpus + demand.cpus(), maxCpus, memoryBytes + demand.memoryBytes(), maxMemoryBytes);
  }

  /** Clamped at zero: the measured usage may be less than the sum of the node's services. */
  public NodeLoad minus(Demand demand) {
    return new NodeLoad(
        Math.max(0, cpus - demand.cpus()),
        maxCpus,
        Math.max(0, memoryBytes - demand.memoryBytes()),
        maxMemoryBytes);
  }

  /** With a service that may grow to its maximum; a maximum of no cores means all. */
  NodeLoad starting(Demand maximum) {
    return plus(maximum.cpus() == 0 ? new Demand(maxCpus, maximum.memoryBytes()) : maximum);
  }
}
