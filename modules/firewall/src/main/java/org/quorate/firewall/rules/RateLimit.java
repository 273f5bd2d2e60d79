package org.quorate.firewall.rules;

/** A number of packets in a unit of time, after a burst. */
public record RateLimit(int rate, Unit unit, int burst) {
  /** The units of nftables. */
  public enum Unit {
    SECOND,
    MINUTE,
    HOUR,
    DAY
  }
}
