package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.InvalidInput;
import tools.jackson.core.JacksonException;

/** Determines the halted guests from the status that a node's quorate-api publishes. */
public final class PublishedGuests {
  /** The status value's name. */
  public static final String KEY = NodeLoads.GUESTS;

  /** QEMU run states that only a reset can leave. */
  public static final Set<String> HALTED = Set.of("guest-panicked", "internal-error", "shutdown");

  private PublishedGuests() {}

  /** The VMIDs; none if the value is damaged. */
  public static Set<String> halted(byte[] value) {
    Set<String> ids = new TreeSet<>();
    try {
      Json.parse(new String(value, StandardCharsets.UTF_8), KEY).properties().stream()
          .filter(guest -> HALTED.contains(guest.getValue().path("qmpstatus").asString("")))
          .forEach(guest -> ids.add(guest.getKey()));
    } catch (InvalidInput | JacksonException damaged) {
      return Set.of();
    }
    return ids;
  }
}
