package org.quorate.lab.nemesis.cluster;

import java.time.Duration;

/** Measures how late this machine wakes a sleeping thread. The nodes' daemons share its CPUs. */
final class SchedulingDelay implements AutoCloseable {
  /** Half of Corosync's token timeout in the lab: such delays are a fault of all nodes. */
  static final long STARVED_MS = 500;

  private static final Duration PAUSE = Duration.ofMillis(50);

  /** When the thread last woke up; only that thread uses it. */
  private long wokeNs = System.nanoTime();

  /** The longest delay so far; only that thread raises it. */
  private volatile long longestMs;

  private final Repeated thread = new Repeated(PAUSE, this::wake);

  private void wake() {
    long nowNs = System.nanoTime();
    longestMs = Math.max(longestMs, Duration.ofNanos(nowNs - wokeNs).minus(PAUSE).toMillis());
    wokeNs = nowNs;
  }

  long longestMs() {
    return longestMs;
  }

  @Override
  public void close() {
    thread.close();
  }
}
