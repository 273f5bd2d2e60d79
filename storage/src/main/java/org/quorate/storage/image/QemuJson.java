package org.quorate.storage.image;

import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** Block node options as JSON, the only syntax of QEMU that can express {@code backing: null}. */
public final class QemuJson {
  private QemuJson() {}

  /** The options in place of a file name, for qemu-img, qemu-io and qemu-nbd. */
  public static String fileName(Map<String, ?> options) {
    return "json:" + of(options);
  }

  /** Renders nested maps of strings, numbers, booleans and null. */
  public static String of(@Nullable Object value) {
    return switch (value) {
      case null -> "null";
      case String text -> quoted(text);
      case Map<?, ?> map -> {
        StringJoiner members = new StringJoiner(",", "{", "}");
        map.forEach((key, member) -> members.add(quoted(key.toString()) + ":" + of(member)));
        yield members.toString();
      }
      default -> value.toString();
    };
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      if (c == '"' || c == '\\' || c < ' ') {
        quoted.append("\\u%04x".formatted((int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }
}
