package org.quorate.datastore;

import java.util.Optional;
import org.quorate.model.json.JsonData;
import tools.jackson.core.JacksonException;

/** The results and states that jobs keep in a datastore. */
final class JsonRecords {
  private JsonRecords() {}

  static String encode(Record value) {
    return JsonData.text(value);
  }

  /** An unreadable record counts as none, and the next job replaces it. */
  static <T> Optional<T> parse(String text, Class<T> type) {
    try {
      return Optional.ofNullable(
          JsonData.read(JsonData.mapper().readValue(text, Object.class), type));
    } catch (JacksonException | IllegalArgumentException unreadable) {
      return Optional.empty();
    }
  }
}
