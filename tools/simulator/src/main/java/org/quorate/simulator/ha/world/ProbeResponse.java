package org.quorate.simulator.ha.world;

/**
 * How a simulated guest responds to probes.
 *
 * @param readyAfterMs from its start until it is ready; {@link #NEVER}
 * @param answersPercent the share of probes that it answers from then on
 */
public record ProbeResponse(long readyAfterMs, int answersPercent) {
  public static final long NEVER = Long.MAX_VALUE;

  /** Ready shortly after its start, and always responsive from then on. */
  public static final ProbeResponse GOOD = new ProbeResponse(1_000, 100);
}
