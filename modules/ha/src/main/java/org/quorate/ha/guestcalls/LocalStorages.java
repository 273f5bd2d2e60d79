package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;

/** The storages that this node's API reports as unreachable. */
public final class LocalStorages {
  private final LocalApi api;
  private final NodeName self;

  public LocalStorages(LocalApi api, NodeName self) {
    this.api = api;
    this.self = self;
  }

  /** Their names, and for how many seconds each has been unreachable. */
  public Map<String, Long> away() throws IOException {
    Map<String, Long> away = new TreeMap<>();
    for (JsonNode storage : api.call("GET", "/nodes/" + self + "/storage", Map.of())) {
      if (storage.has("absent")) {
        away.put(storage.path("storage").asString(""), storage.path("absent").asLong(0));
      }
    }
    return away;
  }
}
