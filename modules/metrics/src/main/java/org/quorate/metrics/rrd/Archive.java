package org.quorate.metrics.rrd;

import java.util.List;
import java.util.Optional;

/**
 * The retention and resolution of metrics. Each archive is a ring in which a row's time determines
 * its slot, so gaps need no filling, and a wrong clock leaves only rows that are never queried.
 */
public enum Archive {
  /** A day. */
  MINUTES(60, 1440),
  /** 31 days. */
  HALF_HOURS(1800, 1488),
  /** 366 days. */
  QUARTER_DAYS(21_600, 1464),
  /** Ten years. */
  WEEKS(604_800, 522);

  private static final List<Archive> ALL = List.of(values());

  private final int seconds;
  private final int rows;

  Archive(int seconds, int rows) {
    this.seconds = seconds;
    this.rows = rows;
  }

  /** The interval that one row covers. */
  public int seconds() {
    return seconds;
  }

  /** How many rows it keeps. */
  public int rows() {
    return rows;
  }

  /** The start of the row that a time falls into, in seconds since 1970. */
  public long start(long time) {
    return Math.floorDiv(time, (long) seconds) * seconds;
  }

  /** The slot of the row that starts at this time. */
  public int slot(long start) {
    return Math.floorMod(start / seconds, rows);
  }

  /** The archive that consolidates this one's rows. */
  public Optional<Archive> coarser() {
    return ordinal() + 1 < ALL.size() ? Optional.of(ALL.get(ordinal() + 1)) : Optional.empty();
  }
}
