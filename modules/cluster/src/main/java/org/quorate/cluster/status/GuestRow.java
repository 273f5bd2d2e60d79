package org.quorate.cluster.status;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;

/** A guest's immutable row of /cluster/resources; its JSON is serialized once. */
final class GuestRow extends AbstractMap<String, Object> implements JacksonSerializable {
  private final Map<String, Object> values;

  /** Serialized on first use. */
  private volatile @Nullable SerializedString json;

  GuestRow(Map<String, Object> values) {
    this.values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
  }

  @Override
  public Set<Entry<String, Object>> entrySet() {
    return values.entrySet();
  }

  @Override
  public @Nullable Object get(Object key) {
    return values.get(key);
  }

  @Override
  public boolean containsKey(Object key) {
    return values.containsKey(key);
  }

  @Override
  public void serialize(JsonGenerator out, SerializationContext context) {
    SerializedString known = json;
    if (known == null) {
      known = new SerializedString(JsonMapper.shared().writeValueAsString(values));
      json = known;
    }
    out.writeRawValue(known);
  }

  @Override
  public void serializeWithType(
      JsonGenerator out, SerializationContext context, TypeSerializer type) {
    serialize(out, context);
  }
}
