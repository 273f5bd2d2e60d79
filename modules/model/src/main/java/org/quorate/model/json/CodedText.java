package org.quorate.model.json;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON form of a {@link Message}, or of a list of them. Its key keeps the English text that
 * scripts read, and {@code KEY-coded} has the same structure with {@code {code, args, text}} in
 * place of each text.
 */
public final class CodedText {
  public static final String SUFFIX = "-coded";

  private CodedText() {}

  /** Replaces the messages in maps and lists by their JSON form; copies only what has one. */
  static @Nullable Object split(@Nullable Object data) {
    if (!holds(data, Message.class)) {
      return data;
    }
    return switch (data) {
      case Message message -> message.text();
      case List<?> items -> each(items, CodedText::split);
      case Map<?, ?> fields -> {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        fields.forEach((key, value) -> {
          json.put(String.valueOf(key), split(value));
          if (hasCode(value)) {
            json.put(key + SUFFIX, write(value));
          }
        });
        yield json;
      }
      case null, default -> data;
    };
  }

  /** Undoes {@link #split}. */
  static @Nullable Object merge(@Nullable Object json) {
    return switch (json) {
      case List<?> items -> each(items, CodedText::merge);
      case Map<?, ?> fields -> {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        fields.forEach((key, value) -> {
          if (!isCoded(String.valueOf(key), value)) {
            Object coded = fields.get(key + SUFFIX);
            data.put(String.valueOf(key), isMessage(coded) ? read(coded) : merge(value));
          }
        });
        yield data;
      }
      // The mapper would pass a plain Boolean on as 1 or 0.
      case Boolean real -> BooleanNode.valueOf(real);
      case null, default -> json;
    };
  }

  /** JSON data without the coded forms, for people to read. */
  public static @Nullable Object omit(@Nullable Object json) {
    return switch (json) {
      case List<?> items -> each(items, CodedText::omit);
      case Map<?, ?> fields -> {
        Map<Object, @Nullable Object> plain = new LinkedHashMap<>();
        fields.forEach((key, value) -> {
          if (!isCoded(String.valueOf(key), value)) {
            plain.put(key, omit(value));
          }
        });
        yield plain;
      }
      case null, default -> json;
    };
  }

  /** Whether a field is the coded form of another, and not a name that a user chose. */
  public static boolean isCoded(String key, @Nullable Object value) {
    return key.endsWith(SUFFIX) && isMessage(value);
  }

  private static boolean isMessage(@Nullable Object json) {
    return json instanceof List<?> items
        ? items.stream().anyMatch(CodedText::isMessage)
        : json instanceof Map<?, ?> fields
            && fields.containsKey("code")
            && fields.containsKey("args");
  }

  private static boolean hasCode(@Nullable Object data) {
    return data instanceof List<?> items
        ? items.stream().anyMatch(CodedText::hasCode)
        : data instanceof Message message && !message.code().equals(Message.VERBATIM);
  }

  /** A message or one of its arguments as JSON data. */
  public static @Nullable Object write(@Nullable Object value) {
    if (value instanceof Message message) {
      Map<String, @Nullable Object> arguments = new LinkedHashMap<>();
      message.arguments().forEach((name, argument) -> arguments.put(name, write(argument)));
      return new TreeMap<>(
          Map.of("code", message.code(), "args", arguments, "text", message.text()));
    }
    return value instanceof List<?> items ? each(items, CodedText::write) : value;
  }

  /** Writes a message as the fields {@code KEY} and, if it has a code, {@code KEY-coded}. */
  public static ObjectNode put(ObjectNode json, String key, Message message) {
    json.put(key, message.text());
    return hasCode(message)
        ? json.set(key + SUFFIX, JsonMapper.shared().valueToTree(write(message)))
        : json;
  }

  /** A text with its coded form; verbatim if that is missing, damaged or of another text. */
  public static Message message(String text, @Nullable Object coded) {
    Object data =
        coded instanceof ObjectNode tree
            ? JsonMapper.shared().treeToValue(tree, Object.class)
            : coded;
    return read(data) instanceof Message message
            && message.text().stripTrailing().equals(text.stripTrailing())
        ? message
        : Message.verbatim(text);
  }

  /** Undoes {@link #put}; empty text if the field is missing. */
  public static Message get(JsonNode json, String key) {
    return message(json.path(key).asString(""), json.get(key + SUFFIX));
  }

  /** Undoes {@link #write}. */
  public static Object read(@Nullable Object json) {
    if (json instanceof Map<?, ?> fields
        && fields.get("code") instanceof String code
        && fields.get("args") instanceof Map<?, ?> given
        && fields.get("text") instanceof String text) {
      Map<String, Object> arguments = new LinkedHashMap<>();
      given.forEach((name, argument) -> arguments.put(String.valueOf(name), read(argument)));
      return new Message(code, Collections.unmodifiableMap(arguments), text);
    }
    return switch (json) {
      case List<?> items -> items.stream().map(CodedText::read).toList();
      case Integer number -> number.longValue();
      case Number number -> number;
      case null, default -> String.valueOf(json);
    };
  }

  /** Whether this, or anything in its maps and lists, is of that type. */
  static boolean holds(@Nullable Object data, Class<?> type) {
    if (data instanceof String || data instanceof Number) {
      return false;
    }
    if ((data instanceof Map<?, ?> fields ? fields.values() : data)
        instanceof Collection<?> items) {
      for (Object item : items) {
        if (holds(item, type)) {
          return true;
        }
      }
    }
    return type.isInstance(data);
  }

  static List<@Nullable Object> each(
      List<?> items, Function<@Nullable Object, @Nullable Object> convert) {
    List<@Nullable Object> converted = new ArrayList<>(items.size());
    items.forEach(item -> converted.add(convert.apply(item)));
    return converted;
  }
}
