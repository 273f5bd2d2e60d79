package org.quorate.simulator.ha.world;

/**
 * How a simulated guest responds to probes.
 *
 * @param readyAfterMs from its start until it serves; {@link #NEVER}
 * @param answersPercent of the looks from then on
 */
public record ProbeResponse(long readyAfterMs, int answersPercent) {
  public static final long NEVER = Long.MAX_VALUE;

  /** Serves a moment after it started, and then always. */
  public static final ProbeResponse GOOD = new ProbeResponse(1_000, 100);
}
