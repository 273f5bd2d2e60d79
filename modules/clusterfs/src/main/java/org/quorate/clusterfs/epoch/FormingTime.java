package org.quorate.clusterfs.epoch;

import java.util.OptionalLong;
import org.quorate.clusterfs.Now;

/**
 * Measures how long an epoch took to open after its members were known. With a quorum device, that
 * includes the wait for its vote.
 */
public final class FormingTime {
  /** When the group last changed; empty if this node has lacked quorum since. */
  private OptionalLong sinceMs = OptionalLong.empty();

  /** The last epoch that opened, and its result. */
  private long epoch;

  private long tookMs;

  /** Handles a change of the group's members. */
  public void groupChanged(boolean quorate, Now now) {
    sinceMs = quorate ? OptionalLong.of(now.monotonicMillis()) : OptionalLong.empty();
  }

  /** Handles a loss of quorum. */
  public void quorumLost() {
    sinceMs = OptionalLong.empty();
  }

  /**
   * Call after every step.
   *
   * @param open the number of the open epoch; 0 without one
   */
  public long of(long open, Now now) {
    if (open != 0 && open != epoch) {
      epoch = open;
      tookMs = now.monotonicMillis() - sinceMs.orElse(now.monotonicMillis());
    }
    return open == 0 ? 0 : tookMs;
  }
}
