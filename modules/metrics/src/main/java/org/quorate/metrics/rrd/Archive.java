package org.quorate.metrics.rrd;

import java.util.List;
import java.util.Optional;

/**
 * How long figures are kept, and how finely. Each archive is a ring: a row lies in the slot that
 * its time gives, so that a gap needs no filling and a clock that was wrong leaves only rows that
 * nobody asks for.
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

  /** The time that a row tells of. */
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

  /** Where the row that begins at this time lies. */
  public int slot(long start) {
    return Math.floorMod(start / seconds, rows);
  }

  /** The archive whose rows are made of this one's. */
  public Optional<Archive> coarser() {
    return ordinal() + 1 < ALL.size() ? Optional.of(ALL.get(ordinal() + 1)) : Optional.empty();
  }
}
