package org.quorate.api;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/** Parameters that came as a JSON object: text, numbers, booleans, and lists of those. */
public final class JsonParameters {
  /** Far above any real call; keeps a hostile request from costing memory. */
  public static final int MAX_PARAMETERS = 2048;

  private JsonParameters() {}

  /**
   * Converts to strings: booleans become 1 and 0, lists become NUL-separated values (see {@link
   * Call#list}), and null counts as absent.
   *
   * @throws ApiException status 400 for a nested value or too many parameters
   */
  public static Map<String, String> of(Map<?, ?> object) {
    if (object.size() > MAX_PARAMETERS) {
      throw new ApiException(
          400,
          Message.of(
              "request.parameter-limit",
              "The request exceeds the limit of {max} parameters",
              MAX_PARAMETERS));
    }
    Map<String, String> out = new LinkedHashMap<>();
    object.forEach((key, value) -> {
      String name = String.valueOf(key);
      if (value instanceof List<?> list) {
        List<String> items = new ArrayList<>();
        list.forEach(item -> items.add(scalar(name, item)));
        out.put(name, String.join("\0", items));
      } else if (value != null) {
        out.put(name, scalar(name, value));
      }
    });
    return out;
  }

  private static String scalar(String name, @Nullable Object value) {
    return switch (value) {
      case Boolean flag -> flag ? "1" : "0";
      case String string -> string;
      case Number number -> number.toString();
      case null, default ->
          throw ApiException.parameter(
              name, Message.of("parameter.nested", "a nested value is not allowed here"));
    };
  }
}
