package org.quorate.cluster.status;

import org.jspecify.annotations.Nullable;
import org.quorate.model.json.JsonData;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.util.TokenBuffer;

/** A guest's immutable row of /cluster/resources; its JSON is serialized once. */
public final class GuestRow implements JacksonSerializable {
  private final ReportedGuest guest;

  /** Serialized on first use. */
  private volatile @Nullable SerializedString json;

  GuestRow(ReportedGuest guest) {
    this.guest = guest;
  }

  public ReportedGuest guest() {
    return guest;
  }

  @Override
  public void serialize(JsonGenerator out, SerializationContext context) {
    if (out instanceof TokenBuffer) { // JsonData makes maps, not text
      context.writeValue(out, guest);
      return;
    }
    SerializedString known = json;
    if (known == null) {
      // Only a message needs the slower conversion.
      Object data = guest.statusReason().isEmpty() ? guest : JsonData.of(guest);
      known = new SerializedString(JsonData.mapper().writeValueAsString(data));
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
