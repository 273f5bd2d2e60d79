package org.quorate.simulator.ha.world;

import java.util.Set;
import org.quorate.model.ServiceId;

/** A node's API daemon, as far as the LRM's jobs depend on it. */
public final class ApiProcess {
  /** Set and reset by a fault. */
  private boolean paused;

  /** Counts its crashes. */
  private long crashes;

  /** The guests on which it had an operation when it was paused; empty while it runs. */
  private Set<ServiceId> held = Set.of();

  ApiProcess() {}

  /** Pauses it in the middle of its operations on these guests. */
  public void pause(Set<ServiceId> busy) {
    held = paused ? held : Set.copyOf(busy);
    paused = true;
  }

  public void resume() {
    paused = false;
    held = Set.of();
  }

  /** Whether it is paused with that guest's lock. */
  public boolean holds(ServiceId guest) {
    return held.contains(guest);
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
