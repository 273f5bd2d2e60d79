package org.quorate.model.json;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.quorate.model.Message;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Jackson's default JSON for files and status values, with each {@link Message} as {@link
 * CodedText}. Release 0.3.0 reads the texts, and drops the codes when it writes.
 */
public final class StoredJson {
  private static final JsonMapper MAPPER =
      JsonMapper.builder()
          .addModule(JsonData.messages(new SimpleModule(), StoredJson::embed))
          .build();

  /** Half of what a file in {@code /etc/pve} can hold. */
  private static final int CODED_BYTES_MAX = 512 << 10;

  private StoredJson() {}

  /** A very large value is written without its codes. */
  public static String text(Object value) {
    byte[] coded =
        MAPPER.writeValueAsBytes(
            CodedText.split(MessageMaps.split(MAPPER.convertValue(value, Object.class))));
    return coded.length <= CODED_BYTES_MAX
        ? new String(coded, StandardCharsets.UTF_8)
        : JsonMapper.shared().writeValueAsString(value);
  }

  /**
   * @throws tools.jackson.core.JacksonException if the text is damaged
   */
  public static <T> T read(String json, Class<T> type) {
    return json.contains(CodedText.SUFFIX + '"')
        ? MAPPER.convertValue(
            CodedText.merge(MessageMaps.merge(MAPPER.readValue(json, Object.class))), type)
        : JsonMapper.shared().readValue(json, type);
  }

  private static void embed(Message message, JsonGenerator out) {
    out.writeEmbeddedObject(
        out.currentValue() instanceof Map ? new MessageMaps.Value(message) : message);
  }
}
