package org.quorate.cli.output;

/**
 * How text for people looks.
 *
 * @param units sizes, times and shares as people read them, else the numbers of the API
 * @param border lines around the cells
 * @param header a row with the columns' names
 */
public record TextStyle(boolean units, boolean border, boolean header) {
  public static final TextStyle USUAL = new TextStyle(true, true, true);
}
