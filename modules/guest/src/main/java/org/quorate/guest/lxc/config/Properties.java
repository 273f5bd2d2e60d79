package org.quorate.guest.lxc.config;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;

/** Reads the properties of one option, with errors that name the option. */
record Properties(String option, PropertyString all) {
  /** Linux's PATH_MAX, without the terminating NUL. */
  private static final int MAX_PATH = 4095;

  Optional<String> matching(String key, Pattern form, String remedy) {
    Optional<String> text = all.get(key);
    if (text.isPresent() && !form.matcher(text.get()).matches()) {
      throw wrong(key, remedy);
    }
    return text;
  }

  OptionalInt number(String key, int min, int max) {
    String text = all.get(key).orElse(null);
    if (text == null) {
      return OptionalInt.empty();
    }
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
      throw wrong(key, "use a whole number from " + min + " to " + max);
    }
    return OptionalInt.of(Integer.parseInt(text));
  }

  /** An absolute path without repeated or trailing slashes. */
  String path(String key, String text) {
    List<String> parts =
        Pattern.compile("/").splitAsStream(text).filter(part -> !part.isEmpty()).toList();
    if (text.length() > MAX_PATH || parts.contains("..") || parts.contains(".")) {
      throw wrong(key, "use an absolute path without '.' and '..'");
    }
    return "/" + String.join("/", parts);
  }

  void requireOnly(List<String> known) {
    for (String key : all.asMap().keySet()) {
      if (!known.contains(key)) {
        throw new InvalidInput(
            "%s: unknown property '%s': use %s"
                .formatted(option, Quoted.of(key), String.join(", ", known)));
      }
    }
  }

  InvalidInput wrong(String key, String remedy) {
    return new InvalidInput(
        "%s: '%s' cannot be '%s': %s"
            .formatted(option, key, Quoted.of(all.get(key).orElse("")), remedy));
  }

  InvalidInput missing(String key, String example) {
    return new InvalidInput(
        "%s: property '%s' is missing: add %s=%s".formatted(option, key, key, example));
  }
}
