package org.quorate.testing.runner;

import java.util.Locale;

/** What a suite's tests need of the machine. */
enum Kind {
  /** Clusters and fence agents, which keep real deadlines. */
  LAB(1.0, 240),
  /** Real programs on this host, whose names and ports are shared. */
  HOST(0.9, 25),
  /** An emulated machine. */
  MACHINE(0.9, 240),
  /** Unit tests and simulators, which have no deadlines. */
  COMPUTE(0.9, 2),
  /** Needs all processors, or rebuilds the product. */
  ALONE(Double.MAX_VALUE, 240);

  /** In processors, until a unit has been measured. */
  final double assumedLoad;

  /** Of a class, until it has been measured. */
  final int assumedSeconds;

  Kind(double assumedLoad, int assumedSeconds) {
    this.assumedLoad = assumedLoad;
    this.assumedSeconds = assumedSeconds;
  }

  static Kind parse(String text) {
    return valueOf(text.toUpperCase(Locale.ROOT));
  }

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
