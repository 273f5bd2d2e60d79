package org.quorate.testing.property;

import java.util.Collection;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints an input so that no character of it is lost in a log. */
final class InputText {
  private InputText() {}

  static String of(@Nullable Object input) {
    return switch (input) {
      case null -> "null";
      case String text -> '"' + escaped(text) + '"';
      case Character character -> "'" + escaped(character.toString()) + "'";
      case byte[] bytes -> "hex[" + HexFormat.of().formatHex(bytes) + "]";
      case Collection<?> items ->
          items.stream().map(InputText::of).collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> of(entry.getKey()) + "=" + of(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      default -> escaped(input.toString());
    };
  }

  /** As in a Java string literal. */
  private static String escaped(String text) {
    StringBuilder escaped = new StringBuilder();
    for (char c : text.toCharArray()) {
      escaped.append(
          switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '"', '\\' -> "\\" + c;
            default -> ' ' <= c && c <= '~' ? String.valueOf(c) : "\\u%04x".formatted((int) c);
          });
    }
    return escaped.toString();
  }
}
