package org.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A table with borders. Its last column shrinks to fit the terminal where possible.
 *
 * @param header the column names
 * @param rows cells in the header's order
 */
public record Table(List<String> header, List<List<String>> rows) {
  private static final int MIN_LAST_COLUMN = 20;

  public String text(int columns, TextStyle style) {
    int[] widths = widths(columns);
    List<String> lines = new ArrayList<>();
    if (!style.border()) {
      if (style.header()) {
        lines.add(plain(header, widths));
      }
      rows.forEach(row -> lines.add(plain(row, widths)));
      return String.join("\n", lines);
    }
    lines.add(border("┌", "┬", "┐", widths));
    if (style.header()) {
      lines.add(line(header, widths));
      lines.add(border("╞", "╪", "╡", widths).replace('─', '═'));
    }
    for (int i = 0; i < rows.size(); i++) {
      lines.add(line(rows.get(i), widths));
      boolean last = i == rows.size() - 1;
      lines.add(last ? border("└", "┴", "┘", widths) : border("├", "┼", "┤", widths));
    }
    return String.join("\n", lines);
  }

  private int[] widths(int columns) {
    int[] widths =
        IntStream.range(0, header.size())
            .map(column ->
                Math.max(
                    header.get(column).length(),
                    rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0)))
            .toArray();
    int others = IntStream.of(widths).sum() - widths[widths.length - 1] + 3 * widths.length + 1;
    int last = Math.max(MIN_LAST_COLUMN, columns - others);
    widths[widths.length - 1] =
        Math.max(header.getLast().length(), Math.min(widths[widths.length - 1], last));
    return widths;
  }

  private static String border(String left, String middle, String right, int[] widths) {
    List<String> parts = IntStream.of(widths).mapToObj(width -> "─".repeat(width + 2)).toList();
    return left + String.join(middle, parts) + right;
  }

  private static String plain(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      line.append(fitting(cells.get(i), widths[i])).append(' ');
    }
    return line.toString().stripTrailing();
  }

  private static String line(List<String> cells, int[] widths) {
    StringBuilder line = new StringBuilder("│");
    for (int i = 0; i < widths.length; i++) {
      line.append(' ').append(fitting(cells.get(i), widths[i])).append(" │");
    }
    return line.toString();
  }

  private static String fitting(String cell, int width) {
    String shown = cell.length() > width ? cell.substring(0, Math.max(0, width - 1)) + "…" : cell;
    return shown + " ".repeat(width - shown.length());
  }
}
