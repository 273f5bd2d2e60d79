package org.quorate.remote.ownership;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/** One line of {@code key=value} pairs, in the files of claims and in their exchange. */
record Fields(PropertyString values) {
  static final Fields NONE = new Fields(PropertyString.empty("identity"));

  /** Eighteen digits leave room for every increment. */
  private static final String NUMBER = "[0-9]{1,18}";

  static Fields parse(String line) {
    return new Fields(PropertyString.parse(line, "identity"));
  }

  String text(String key) {
    return values.get(key).orElseThrow(() -> invalid(key, ""));
  }

  boolean has(String key) {
    return values.get(key).isPresent();
  }

  long number(String key) {
    return Long.parseLong(matching(key, text(key), NUMBER));
  }

  long numberOrZero(String key) {
    return has(key) ? number(key) : 0;
  }

  /** Empty if it is absent. */
  String challenge(String key) {
    return matching(key, values.get(key).orElse(""), "[0-9a-f]{0,32}");
  }

  <E extends Enum<E>> E word(String key, Class<E> type) {
    for (E constant : type.getEnumConstants()) {
      if (word(constant).equals(text(key))) {
        return constant;
      }
    }
    throw invalid(key, text(key));
  }

  /** Omits an empty value. */
  Fields with(String key, Object value) {
    String text = value instanceof Enum<?> constant ? word(constant) : value.toString();
    return text.isEmpty() ? this : new Fields(values.with(key, text));
  }

  Fields withUnlessZero(String key, long value) {
    return value == 0 ? this : with(key, value);
  }

  Fields withFlag(String key, boolean on) {
    return withUnlessZero(key, on ? 1 : 0);
  }

  String line() {
    return values + "\n";
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static String matching(String key, String text, String regex) {
    if (!text.matches(regex)) {
      throw invalid(key, text);
    }
    return text;
  }

  private static InvalidInput invalid(String key, String text) {
    return new InvalidInput(
        Message.of(
            "ownership.invalid-field",
            "'{key}' is missing or has the invalid value '{value}'",
            key,
            Quoted.of(text)));
  }
}
