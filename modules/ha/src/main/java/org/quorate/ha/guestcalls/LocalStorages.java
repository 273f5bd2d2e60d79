package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.sensor.Sensor;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;

/** The storages that this node's API reports as reachable or unreachable. */
public final class LocalStorages implements Sensor {
  private final LocalApi api;
  private final NodeName self;

  public LocalStorages(LocalApi api, NodeName self) {
    this.api = api;
    this.self = self;
  }

  @Override
  public String name() {
    return "storages";
  }

  @Override
  public Duration period() {
    return Duration.ofSeconds(5);
  }

  @Override
  public Duration timeout() {
    return Duration.ofSeconds(30);
  }

  @Override
  public SensorReading read(ImpairmentSettings settings) throws IOException {
    Map<Facility, String> faults = new HashMap<>();
    Set<Facility> working = new HashSet<>();
    for (JsonNode row : api.call("GET", "/nodes/" + self + "/storage", Map.of())) {
      Facility storage = Facility.storage(row.path("storage").asString(""));
      if (row.has("absent")) {
        faults.put(storage, "");
      } else if (row.path("active").asInt(0) == 1) {
        working.add(storage);
      }
    }
    return SensorReading.of(faults, working);
  }
}
