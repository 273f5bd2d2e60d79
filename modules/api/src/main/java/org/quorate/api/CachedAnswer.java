package org.quorate.api;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** A large response shared by many requests: its JSON is serialized once and compressed once. */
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

  /** The reply in the {@code json} format, {@code {"data":…}}; it must not be modified. */
  public byte[] body() {
    return body;
  }

  /** The compressed reply, which {@code compress} produces on first use. */
  public byte[] compressed(UnaryOperator<byte[]> compress) {
    byte[] known = compressed;
    if (known == null) {
      known = compress.apply(body);
      compressed = known;
    }
    return known;
  }

  /** The data, for callers that need another format. */
  public @Nullable Object data() {
    return JSON.readValue(body, Map.class).get(DATA);
  }
}
