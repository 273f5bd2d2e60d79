package org.quorate.cli.output;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * JSON data as YAML 1.2: blocks for objects and lists, and scalars as JSON writes them, which is
 * YAML too (YAML 1.2.2, section 1.2).
 */
public final class YamlText {
  private static final JsonMapper SCALARS = JsonMapper.builder().build();

  /** Names that no reader of YAML 1.1 or 1.2 takes for a number or a boolean. */
  private static final Pattern PLAIN =
      Pattern.compile("(?!(?:yes|true|false|null|off)$)[a-z][a-z0-9_-]{2,}");

  private YamlText() {}

  public static String of(@Nullable Object data) {
    StringBuilder out = new StringBuilder("---");
    add(out, SCALARS.convertValue(data, Object.class), 0);
    return out.toString();
  }

  private static void add(StringBuilder out, @Nullable Object value, int depth) {
    switch (value) {
      case Map<?, ?> object when !object.isEmpty() ->
          new TreeMap<>(object)
              .forEach((key, one) -> {
                start(out, depth).append(key(key.toString())).append(':');
                add(out, one, depth + 1);
              });
      case List<?> list when !list.isEmpty() ->
          list.forEach(one -> {
            start(out, depth).append('-');
            add(out, one, depth + 1);
          });
      case null, default -> out.append(' ').append(SCALARS.writeValueAsString(value));
    }
  }

  private static String key(String name) {
    return PLAIN.matcher(name).matches() ? name : SCALARS.writeValueAsString(name);
  }

  private static StringBuilder start(StringBuilder out, int depth) {
    return out.append('\n').append("  ".repeat(depth));
  }
}
