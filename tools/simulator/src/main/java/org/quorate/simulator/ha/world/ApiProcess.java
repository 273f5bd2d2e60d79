package org.quorate.simulator.ha.world;

/** A node's API daemon, as far as the LRM's jobs depend on it. */
public final class ApiProcess {
  /** Set and reset by a fault. */
  private boolean paused;

  /** Counts its crashes. */
  private long crashes;

  ApiProcess() {}

  public void pause(boolean now) {
    paused = now;
  }

  public boolean isPaused() {
    return paused;
  }

  public void crash() {
    crashes++;
  }

  long crashes() {
    return crashes;
  }
}
