package org.quorate.ha.files;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** JSON objects with known fields, and unknown fields that are preserved. */
final class Json {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  private Json() {}

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /**
   * @param file named in the error
   * @throws InvalidInput if the text is not one JSON object
   */
  static ObjectNode parse(String text, String file) {
    try {
      if (MAPPER.readTree(text) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException broken) {
      throw new InvalidInput(
          Message.of(
              "ha.invalid-json",
              "{file} is not valid JSON: {cause}",
              file,
              Quoted.of(String.valueOf(broken.getOriginalMessage()))));
    }
    throw new InvalidInput(Message.of("ha.not-an-object", "{file} is not a JSON object", file));
  }

  /** The field's text; numbers as text too, since Perl writes either. */
  static String text(JsonNode object, String field) {
    JsonNode value = object.path(field);
    if (value.isString() || value.isNumber()) {
      return value.asString();
    }
    throw new InvalidInput(
        Message.of("ha.missing-field", "the field '{field}' is missing or not a string", field));
  }

  static long number(JsonNode object, String field, long fallback) {
    JsonNode value = object.path(field);
    if (value.isNumber()) {
      return value.asLong(fallback);
    }
    return value.isString() && value.asString().matches("-?[0-9]{1,18}")
        ? Long.parseLong(value.asString())
        : fallback;
  }

  /** Perl's truthiness: absent, null, 0, "0" and "" are false. */
  static boolean truth(JsonNode object, String field) {
    JsonNode value = object.path(field);
    if (value.isMissingNode() || value.isNull()) {
      return false;
    }
    return !Set.of("", "0", "false").contains(value.asString("1"));
  }

  /** The fields not named, as plain values; nulls are dropped. */
  static Map<String, Object> rest(JsonNode object, Set<String> known) {
    Map<String, Object> rest = new LinkedHashMap<>();
    object
        .properties()
        .forEach(field -> {
          if (!known.contains(field.getKey()) && !field.getValue().isNull()) {
            rest.put(field.getKey(), MAPPER.treeToValue(field.getValue(), Object.class));
          }
        });
    return rest;
  }

  static void putAll(ObjectNode object, Map<String, Object> rest) {
    rest.forEach((key, value) -> object.set(key, MAPPER.valueToTree(value)));
  }
}
