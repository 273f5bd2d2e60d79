package org.quorate.api;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A list with additional response fields.
 *
 * @param beside the fields besides {@code data}: the {@code total} of a longer list, or pending
 *     {@code changes}
 */
public record Page(List<?> rows, Map<String, Object> beside) {
  /** The fields that a reply may have besides its data. */
  public static final List<String> KEYS = List.of("total", "changes");

  /** A part of a longer list. */
  public Page(List<?> rows, long total) {
    this(rows, Map.of("total", total));
  }

  /**
   * A part of a text, each line with its number, which begins at 1.
   *
   * @param start how many lines are skipped
   */
  public static Page ofLines(List<String> lines, int start, int limit) {
    List<Map<String, Object>> rows = new ArrayList<>();
    int end = (int) Math.min(lines.size(), (long) start + limit);
    for (int i = start; i < end; i++) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("n", i + 1);
      row.put("t", lines.get(i));
      rows.add(row);
    }
    return new Page(rows, lines.size());
  }
}
