package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The storages that are unreachable from a node, as it publishes them: {@code
 * {"away":{"filer":75}}}.
 *
 * @param seconds by storage name, the duration of the outage at the time of publication
 */
public record StorageOutages(Map<String, Long> seconds) {
  /** The status value's name. */
  public static final String KEY = "quorate-ha-storages";

  public StorageOutages {
    seconds = Map.copyOf(seconds);
  }

  /** The nodes' published values; a node with a missing or invalid value is omitted. */
  public static Map<NodeName, StorageOutages> shown(
      Collection<NodeName> nodes, NodeLoads.Published published) {
    Map<NodeName, StorageOutages> all = new TreeMap<>();
    for (NodeName node : nodes) {
      published.by(node, KEY).flatMap(StorageOutages::parse).ifPresent(away -> all.put(node, away));
    }
    return all;
  }

  /** Reads a node's value, which may be damaged or of another version. */
  public static Optional<StorageOutages> parse(byte[] value) {
    try {
      Map<String, Long> seconds = new TreeMap<>();
      JsonNode away = Json.parse(new String(value, StandardCharsets.UTF_8), KEY).path("away");
      away.properties()
          .forEach(one -> seconds.put(one.getKey(), Math.max(0, one.getValue().asLong(0))));
      return away.isObject() ? Optional.of(new StorageOutages(seconds)) : Optional.empty();
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  /** The text to publish. */
  public String text() {
    ObjectNode json = Json.object();
    ObjectNode away = json.putObject("away");
    new TreeMap<>(seconds).forEach(away::put);
    return json.toString();
  }
}
