package org.quorate.ha.rules;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Whether services keep together or apart. */
public enum Affinity {
  POSITIVE,
  NEGATIVE;

  /** The value in {@code rules.cfg}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Parses the value in {@code rules.cfg}.
   *
   * @throws InvalidInput for an unknown value
   */
  public static Affinity parse(String text) {
    return switch (text) {
      case "positive" -> POSITIVE;
      case "negative" -> NEGATIVE;
      default ->
          throw new InvalidInput(
              Message.of(
                  "ha-rule.invalid-affinity",
                  "'{value}' is not an affinity: use positive or negative",
                  Quoted.of(text)));
    };
  }
}
