package org.quorate.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rows of a method's answer, and their values as text and numbers. */
public final class Rows {
  private Rows() {}

  /** In the answer's order; none when it is no list. */
  public static List<Map<?, ?>> of(@Nullable Object answer) {
    List<Map<?, ?>> rows = new ArrayList<>();
    if (answer instanceof List<?> all) {
      for (Object row : all) {
        if (row instanceof Map<?, ?> map) {
          rows.add(map);
        }
      }
    }
    return rows;
  }

  /** Sorted by one value; numbers sort as numbers, also within text. */
  public static List<Map<?, ?>> by(String key, @Nullable Object answer) {
    List<Map<?, ?>> rows = of(answer);
    rows.sort((a, b) -> NaturalOrder.compare(a.get(key), b.get(key)));
    return rows;
  }
}
