package org.quorate.guest;

import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/**
 * The option {@code startup}: a guest's position in a node's start order, which is reversed for
 * shutdown.
 *
 * @param order lower starts earlier; a guest without one starts after all that have one
 * @param upSeconds the delay between its start and the next guest's; 0 if not set
 * @param downSeconds its shutdown timeout; empty if not set
 */
public record Startup(OptionalInt order, int upSeconds, OptionalInt downSeconds) {
  public static final Startup UNSAID = new Startup(OptionalInt.empty(), 0, OptionalInt.empty());

  /** Reads {@code order=1,up=30,down=60}; a number alone is the order. */
  public static Startup parse(String text) {
    PropertyString parts = PropertyString.parse(text, "order");
    for (String key : parts.asMap().keySet()) {
      if (!key.matches("order|up|down")) {
        throw new InvalidInput(
            Message.of(
                "option.startup.property",
                "startup: unknown property '{key}': use the format order=1,up=30,down=60",
                Quoted.of(key)));
      }
    }
    return new Startup(
        number(parts, "order"), number(parts, "up").orElse(0), number(parts, "down"));
  }

  private static OptionalInt number(PropertyString parts, String key) {
    Optional<String> text = parts.get(key);
    if (text.isEmpty()) {
      return OptionalInt.empty();
    }
    if (!text.get().strip().matches("[0-9]{1,9}")) {
      throw new InvalidInput(
          Message.of(
              "option.startup.number",
              "startup: '{key}={value}' is not a non-negative integer",
              key,
              Quoted.of(text.get())));
    }
    return OptionalInt.of(Integer.parseInt(text.get().strip()));
  }

  /** Its place in the start order; a guest without one comes last. */
  public long place() {
    return order.isPresent() ? order.getAsInt() : Long.MAX_VALUE;
  }
}
