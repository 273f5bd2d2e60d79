package org.quorate.ha.daemon;

import java.util.function.Supplier;
import org.quorate.ha.impairment.Disturbances;

/** Combines the {@link Disturbances} of this node's holds with its losses of quorum. */
final class DisturbanceWatch implements Supplier<Disturbances> {
  private final Node node;
  private final Supplier<Disturbances> holds;

  /** Whether the node lacked quorum when it was last seen. */
  private boolean inquorate;

  /** When it was last seen without quorum, or first seen with it again. */
  private long inquorateMs = Long.MIN_VALUE;

  DisturbanceWatch(Node node, Supplier<Disturbances> holds) {
    this.node = node;
    this.holds = holds;
  }

  /** Call for each change of the membership, so that a short loss of quorum is not missed. */
  long observe() {
    boolean lacks =
        node.cluster().info().map(now -> now.clustered() && !now.quorate()).orElse(true);
    synchronized (this) {
      if (lacks || inquorate) {
        inquorateMs = node.monotonicMs().getAsLong();
      }
      inquorate = lacks;
      return inquorateMs;
    }
  }

  @Override
  public Disturbances get() {
    long lastMs = observe();
    return holds.get().at(lastMs);
  }
}
