package org.quorate.model;

import java.util.List;
import java.util.Locale;

/** Formats a number of bytes for a task's log. */
public final class ByteSize {
  private static final double KIB = 1024;
  private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

  private ByteSize() {}

  /** In the largest binary unit that the size reaches, with one decimal: {@code 451.0 KiB}. */
  public static String text(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= KIB && unit < UNITS.size() - 1) {
      value /= KIB;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, UNITS.get(unit));
  }
}
