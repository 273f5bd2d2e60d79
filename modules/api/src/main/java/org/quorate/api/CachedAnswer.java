package org.quorate.api;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A long answer that many requests get: its JSON is made once, and compressed once. */
public final class CachedAnswer {
  private static final JsonMapper JSON = JsonMapper.shared();
  private static final String DATA = "data";

  private final byte[] body;
  private volatile byte @Nullable [] compressed;

  public CachedAnswer(Object data) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put(DATA, data);
    body = JSON.writeValueAsBytes(all);
  }

  /** The reply as {@code json} has it, {@code {"data":…}}; nobody changes it. */
  public byte[] body() {
    return body;
  }

  /** The same, as {@code compress} makes it the first time. */
  public byte[] compressed(UnaryOperator<byte[]> compress) {
    byte[] known = compressed;
    if (known == null) {
      known = compress.apply(body);
      compressed = known;
    }
    return known;
  }

  /** The data again, for who wants it in another form. */
  public @Nullable Object data() {
    return JSON.readValue(body, Map.class).get(DATA);
  }
}
