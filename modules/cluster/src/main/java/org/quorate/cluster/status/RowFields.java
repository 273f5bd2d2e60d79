package org.quorate.cluster.status;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.json.CodedText;

/** Reads a row that a node has published. A value of the wrong type counts as absent. */
record RowFields(Map<String, Object> row) {
  /** Empty text if the field is absent. */
  String text(String key) {
    return optional(key).orElse("");
  }

  Optional<String> optional(String key) {
    return Optional.ofNullable(row.get(key)).map(String::valueOf);
  }

  @Nullable Number number(String key) {
    return row.get(key) instanceof Number number ? number : null;
  }

  boolean flag(String key) {
    return row.get(key) instanceof Number number && number.intValue() == 1;
  }

  Number orZero(String key) {
    return row.get(key) instanceof Number number ? number : Integer.valueOf(0);
  }

  Optional<Long> whole(String key) {
    return Optional.ofNullable(number(key)).map(Number::longValue);
  }

  Optional<Message> message(String key) {
    return optional(key).map(text -> CodedText.message(text, row.get(key + CodedText.SUFFIX)));
  }
}
