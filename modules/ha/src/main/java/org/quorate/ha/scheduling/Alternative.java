package org.quorate.ha.scheduling;

/**
 * A state of the whole cluster, expressed as four criteria to minimize. Half of the weight is on
 * the memory of the fullest node, because memory cannot be overcommitted as CPUs can.
 */
final class Alternative {
  /** Weights of cpu mean, cpu maximum, memory mean, memory maximum. */
  static final double[] WEIGHTS = {1 / 18.0, 2 / 18.0, 5 / 18.0, 10 / 18.0};

  private Alternative() {}

  /**
   * Computes the criteria.
   *
   * @param cpu each node's CPU utilization
   * @param memory each node's memory utilization
   */
  static double[] of(double[] cpu, double[] memory) {
    return new double[] {
      1 + rootMeanSquare(cpu), 1 + max(cpu), 1 + rootMeanSquare(memory), 1 + max(memory)
    };
  }

  private static double rootMeanSquare(double[] values) {
    double sum = 0;
    for (double value : values) {
      sum += value * value;
    }
    return Math.sqrt(sum / values.length);
  }

  private static double max(double[] values) {
    double max = 0;
    for (double value : values) {
      max = Math.max(max, value);
    }
    return max;
  }
}
