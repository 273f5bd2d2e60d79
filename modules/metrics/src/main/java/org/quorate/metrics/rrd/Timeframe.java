package org.quorate.metrics.rrd;

import java.util.Locale;

/** The time frames that clients request: the newest rows of an archive. */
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

  /** Parses the API name, such as {@code hour}. */
  public static Timeframe of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT));
  }

  /** The name in the API. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Archive archive() {
    return archive;
  }

  /** The number of rows, including the incomplete current one. */
  public int rows() {
    return rows;
  }
}
