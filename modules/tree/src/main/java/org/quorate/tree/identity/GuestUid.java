package org.quorate.tree.identity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.Quoted;

/** Tells a guest from all others that have had or will have its VMID. It is no secret. */
public record GuestUid(@JsonValue String value) {
  private static final String FORM = "[0-9a-f]{32}";

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public GuestUid {
    if (!value.matches(FORM)) {
      throw new IllegalArgumentException("invalid unique ID of a guest: " + Quoted.of(value));
    }
  }

  public static Optional<GuestUid> parse(String text) {
    return Optional.of(text).filter(one -> one.matches(FORM)).map(GuestUid::new);
  }

  public static GuestUid random() {
    return new GuestUid(UUID.randomUUID().toString().replace("-", ""));
  }

  @Override
  public String toString() {
    return value;
  }
}
