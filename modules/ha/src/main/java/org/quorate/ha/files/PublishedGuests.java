package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import tools.jackson.core.JacksonException;

/** Reads the guest states that a node's quorate-api publishes. */
public final class PublishedGuests {
  /** QEMU run states that only a reset can leave. */
  public static final Set<String> HALTED = Set.of("guest-panicked", "internal-error", "shutdown");

  private PublishedGuests() {}

  /** The node's guest states as JSON, from the status value that has the most details. */
  public static Optional<byte[]> of(NodeName node, NodeLoads.Published published) {
    return published
        .by(node, PublishedStatus.MANY_GUESTS)
        .flatMap(CompressedJson::inflated)
        .or(() -> published.by(node, PublishedStatus.GUESTS));
  }

  /** The VMIDs; none if the value is damaged. */
  public static Set<String> halted(byte[] value) {
    Set<String> ids = new TreeSet<>();
    String text = new String(value, StandardCharsets.UTF_8);
    if (!text.contains("qmpstatus")) { // all guests execute
      return ids;
    }
    try {
      Json.parse(text, PublishedStatus.GUESTS).properties().stream()
          .filter(guest -> HALTED.contains(guest.getValue().path("qmpstatus").asString("")))
          .forEach(guest -> ids.add(guest.getKey()));
    } catch (InvalidInput | JacksonException damaged) {
      return Set.of();
    }
    return ids;
  }
}
