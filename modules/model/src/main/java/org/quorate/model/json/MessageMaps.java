package org.quorate.model.json;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;

/**
 * The stored form of a map whose values are messages. Release 0.3.0 would take {@code KEY-coded} in
 * it for a damaged entry, so it has only the texts, and the field {@code NAME-codes} beside it has
 * the same map as {@link CodedText}.
 */
final class MessageMaps {
  private static final String SUFFIX = "-codes";

  /** A message in a map, as opposed to a record's component. */
  record Value(Message message) {}

  private MessageMaps() {}

  /** Replaces each {@link Value}; call before {@link CodedText#split}. */
  static @Nullable Object split(@Nullable Object data) {
    return switch (data) {
      case Value value -> value.message().text();
      case List<?> items -> CodedText.each(items, MessageMaps::split);
      case Map<?, ?> fields when CodedText.holds(fields, Value.class) -> {
        Map<Object, @Nullable Object> json = new LinkedHashMap<>();
        fields.forEach((key, value) -> {
          json.put(key, split(value));
          if (value instanceof Map<?, ?> map
              && map.values().stream().anyMatch(Value.class::isInstance)) {
            Map<Object, @Nullable Object> messages = new LinkedHashMap<>(map);
            messages.replaceAll(
                (_, one) -> one instanceof Value(Message message) ? message : split(one));
            json.put(key + SUFFIX, messages);
          }
        });
        yield json;
      }
      case null, default -> data;
    };
  }

  /** Undoes {@link #split}; call before {@link CodedText#merge}. */
  static @Nullable Object merge(@Nullable Object json) {
    return switch (json) {
      case List<?> items -> CodedText.each(items, MessageMaps::merge);
      case Map<?, ?> fields -> {
        Map<Object, @Nullable Object> data = new LinkedHashMap<>(fields);
        data.replaceAll((key, value) ->
            value instanceof Map
                    && fields.get(key + SUFFIX) instanceof Map<?, ?> coded
                    && value.equals(CodedText.omit(coded))
                ? coded
                : merge(value));
        yield data;
      }
      case null, default -> json;
    };
  }
}
