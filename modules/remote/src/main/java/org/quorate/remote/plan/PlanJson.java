package org.quorate.remote.plan;

import java.util.Objects;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.JsonData;
import tools.jackson.databind.json.JsonMapper;

/** The JSON text of records, for files, the journal and the other cluster. */
public final class PlanJson {
  private PlanJson() {}

  public static String text(Object value) {
    return JsonMapper.shared().writeValueAsString(JsonData.of(value));
  }

  /**
   * @param source a file or a remote, for the error
   * @throws InvalidInput if the text is not such a record
   */
  public static <T> T read(String text, Class<T> type, Object source) {
    try {
      return Objects.requireNonNull(
          JsonData.read(JsonMapper.shared().readValue(text, Object.class), type));
    } catch (RuntimeException damaged) {
      throw new InvalidInput(
          Message.of(
              "recovery.invalid-data",
              "invalid recovery plan data from '{source}': {reason}",
              source,
              ErrorText.message(ErrorText.innermost(damaged)).shortened(200)));
    }
  }
}
