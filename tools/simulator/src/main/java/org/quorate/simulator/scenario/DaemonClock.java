package org.quorate.simulator.scenario;

/**
 * The clock of one daemon on a node. It does not advance while the daemon works; a round takes one
 * second, which advances the scenario's clock.
 */
final class DaemonClock {
  private long seconds;

  long seconds() {
    return seconds;
  }

  long milliseconds() {
    return seconds * 1000;
  }

  void set(long now) {
    seconds = now;
  }

  /** A round ended; the scenario's time afterwards. */
  long tick(long now) {
    seconds++;
    return Math.max(now, seconds);
  }
}
