package org.quorate.model.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The tags of a guest. Commas, semicolons and spaces separate them; clients split at semicolons.
 */
public final class Tags {
  public static final String KEY = "tags";

  private static final Pattern SEPARATORS = Pattern.compile("[,;\\s]+");
  private static final Pattern TAG = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_+.-]*");

  private Tags() {}

  /** A stored value as every method shows it. Any characters are accepted. */
  public static String joined(String stored) {
    return String.join(";", split(stored));
  }

  /** As {@link #joined}; empty if the option is absent or has no tag. */
  public static Optional<String> shown(Optional<String> stored) {
    return stored.map(Tags::joined).filter(tags -> !tags.isEmpty());
  }

  /**
   * A new value in its stored form; empty text if it has no tag.
   *
   * @throws InvalidInput naming the first tag that Proxmox VE's nodes would not accept
   */
  public static String checked(String given) {
    for (String tag : split(given)) {
      if (!TAG.matcher(tag).matches()) {
        throw new InvalidInput(
            Message.of(
                "value.tag",
                "invalid tag '{tag}': use the letters A to Z and a to z, digits and '_', and after the first character also '-', '+' and '.'",
                Quoted.of(tag)));
      }
    }
    return joined(given);
  }

  /** The tags of a stored value, in their order. */
  public static List<String> split(String text) {
    return SEPARATORS.splitAsStream(text).filter(tag -> !tag.isEmpty()).toList();
  }
}
