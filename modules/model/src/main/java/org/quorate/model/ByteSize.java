package org.quorate.model;

import java.util.List;

/** Formats a number of bytes for a task's log. */
public final class ByteSize {
  private static final double KIB = 1024;
  private static final List<Message> UNITS =
      List.of(
          Message.of("byte-size.b", "B"),
          Message.of("byte-size.kib", "KiB"),
          Message.of("byte-size.mib", "MiB"),
          Message.of("byte-size.gib", "GiB"),
          Message.of("byte-size.tib", "TiB"));

  private ByteSize() {}

  /** In the largest binary unit that the size reaches, with one decimal: {@code 451.0 KiB}. */
  public static String text(long bytes) {
    return message(bytes).text();
  }

  /** As {@link #text}, for a message's argument. */
  public static Message message(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= KIB && unit < UNITS.size() - 1) {
      value /= KIB;
      unit++;
    }
    return Message.decimal(value, 1).then(" ", UNITS.get(unit));
  }
}
