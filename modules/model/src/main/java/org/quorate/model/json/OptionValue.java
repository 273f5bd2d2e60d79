package org.quorate.model.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The value of a configuration option, in an answer whose keys are data. Its JSON is that of the
 * plain value.
 *
 * @param plain a String, Long or Double, or a list or map of those
 */
public record OptionValue(@JsonValue Object plain) {
  /** A flag becomes 1 or 0, and a value type its text. */
  public OptionValue {
    plain = normalized(plain);
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static OptionValue of(Object plain) {
    return new OptionValue(plain);
  }

  /** The options that are not null, in their order. The map may be modified. */
  public static Map<String, OptionValue> ofAll(Map<String, ? extends @Nullable Object> options) {
    Map<String, OptionValue> values = new LinkedHashMap<>();
    options.forEach((name, value) -> {
      if (value != null) {
        values.put(name, of(value));
      }
    });
    return values;
  }

  /** The text of the plain value. */
  @Override
  public String toString() {
    return plain.toString();
  }

  private static Object normalized(Object value) {
    return switch (value) {
      case OptionValue option -> option.plain;
      case Boolean flag -> flag ? 1L : 0L;
      case Integer number -> number.longValue();
      case Number number -> number;
      case Collection<?> items -> items.stream().map(OptionValue::normalized).toList();
      case Map<?, ?> options -> {
        Map<String, Object> nested = new LinkedHashMap<>();
        options.forEach((name, one) -> {
          if (one != null) {
            nested.put(String.valueOf(name), normalized(one));
          }
        });
        yield Collections.unmodifiableMap(nested);
      }
      default -> value.toString();
    };
  }
}
