package org.quorate.cli.output;

/**
 * The style of text output.
 *
 * @param units whether sizes, times and fractions are human-readable instead of raw numbers
 * @param border lines around the cells
 * @param header a row with the column names
 */
public record TextStyle(boolean units, boolean border, boolean header) {
  public static final TextStyle USUAL = new TextStyle(true, true, true);
}
