package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.ha.explain.PastDecision;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.json.CodedText;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node's history of decisions about services, as a cluster-wide status value: {@code
 * {"past":[{"t":1790000000,"sid":"vm:100","text":"recovered from node1 to node2"}]}}. An order to
 * leave an impaired node also has the object {@code evacuation}, with {@code from}, {@code fault}
 * and {@code live}.
 */
public final class DecisionLogJson {
  /** The status value's name. */
  public static final String KEY = "quorate-ha-past";

  /** Within the cluster status store's limit of 32 KiB. */
  private static final int BYTES_MAX = 30_000;

  private DecisionLogJson() {}

  /** Serializes the newest entries that fit; their codes are left out first. */
  public static byte[] bytes(List<PastDecision> past) {
    byte[] coded = all(past, true).toString().getBytes(StandardCharsets.UTF_8);
    if (coded.length <= BYTES_MAX) {
      return coded;
    }
    List<PastDecision> kept = new ArrayList<>(past);
    while (true) {
      byte[] bytes = all(kept, false).toString().getBytes(StandardCharsets.UTF_8);
      if (bytes.length <= BYTES_MAX || kept.isEmpty()) {
        return bytes;
      }
      kept.subList(0, Math.max(1, kept.size() / 8)).clear();
    }
  }

  private static ObjectNode all(List<PastDecision> past, boolean withCodes) {
    ObjectNode json = Json.object();
    ArrayNode entries = json.putArray("past");
    for (PastDecision one : past) {
      ObjectNode entry =
          entries.addObject().put("t", one.wallSeconds()).put("sid", one.service().toString());
      CodedText.put(entry, "text", withCodes ? one.message() : Message.verbatim(one.sentence()));
      one.evacuation()
          .ifPresent(order ->
              entry
                  .putObject("evacuation")
                  .put("from", order.from())
                  .put("fault", order.fault())
                  .put("live", order.live() ? 1 : 0));
    }
    return json;
  }

  /**
   * Parses the readable part of another node's value, which may be damaged or from another version.
   */
  public static List<PastDecision> parse(byte[] value) {
    List<PastDecision> past = new ArrayList<>();
    JsonNode entries;
    try {
      entries = Json.parse(new String(value, StandardCharsets.UTF_8), KEY).path("past");
    } catch (InvalidInput damaged) {
      return past;
    }
    for (JsonNode entry : entries) {
      try {
        past.add(
            new PastDecision(
                Json.number(entry, "t", 0),
                ServiceId.parse(Json.text(entry, "sid")),
                CodedText.message(Json.text(entry, "text"), entry.get("text" + CodedText.SUFFIX)),
                evacuation(entry.path("evacuation"))));
      } catch (InvalidInput other) {
        continue; // written by a newer version
      }
    }
    return past;
  }

  private static Optional<PastDecision.Evacuation> evacuation(JsonNode order) {
    if (!order.isObject()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new PastDecision.Evacuation(
              new NodeName(Json.text(order, "from")).value(),
              Json.text(order, "fault"),
              Json.number(order, "live", 0) == 1));
    } catch (InvalidInput damaged) {
      return Optional.empty(); // the sentence is still of use
    }
  }
}
