package org.quorate.notifications.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Secret;

/**
 * A header or secret of a webhook: {@code name=NAME,value=BASE64}.
 *
 * @param value decoded; empty if only the name is given
 */
public record NamedValue(String name, Optional<Secret> value) {
  /** RFC 9110, 5.1. */
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9!#$%&'*+.^_`|~-]{1,128}");

  /**
   * @throws InvalidInput if the text has another form; the message does not repeat it
   */
  public static NamedValue parse(String text) {
    Map<String, String> parts = new HashMap<>();
    for (String part : text.split(",", -1)) {
      String[] pair = part.strip().split("=", 2);
      if (pair.length < 2
          || !Set.of("name", "value").contains(pair[0])
          || parts.put(pair[0], pair[1]) != null) {
        throw invalid();
      }
    }
    String name = parts.getOrDefault("name", "");
    if (!NAME.matcher(name).matches()) {
      throw invalid();
    }
    return new NamedValue(
        name, Optional.ofNullable(parts.get("value")).map(value -> Secret.of(decode(value))));
  }

  /**
   * Decodes Base64 text.
   *
   * @throws InvalidInput if it is not Base64
   */
  public static String decode(String base64) {
    try {
      return new String(Base64.getDecoder().decode(base64), UTF_8);
    } catch (IllegalArgumentException invalid) {
      throw new InvalidInput(
          Message.of(
              "notification.invalid-base64",
              "a value is not valid Base64: encode it with 'base64 -w0'"));
    }
  }

  private static InvalidInput invalid() {
    return new InvalidInput(
        Message.of(
            "notification.invalid-header",
            "a header or secret must have the form name=NAME,value=BASE64"));
  }

  public String text() {
    return value.map(Secret::reveal).orElse("");
  }
}
