package org.quorate.metrics.rrd;

import java.util.Locale;

/** What clients ask for: the newest rows of an archive. */
public enum Timeframe {
  HOUR(Archive.MINUTES, 60),
  DAY(Archive.MINUTES, 1440),
  WEEK(Archive.HALF_HOURS, 336),
  MONTH(Archive.HALF_HOURS, 1488),
  YEAR(Archive.QUARTER_DAYS, 1464),
  DECADE(Archive.WEEKS, 522);

  private final Archive archive;
  private final int rows;

  Timeframe(Archive archive, int rows) {
    this.archive = archive;
    this.rows = rows;
  }

  /** By its word in a call: {@code hour}. */
  public static Timeframe of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** As a call has it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Archive archive() {
    return archive;
  }

  /** How many rows, the one that still grows included. */
  public int rows() {
    return rows;
  }
}
