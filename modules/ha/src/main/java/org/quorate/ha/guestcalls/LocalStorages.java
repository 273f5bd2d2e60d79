package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.sensor.Sensor;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;

/** The storages that this node's API reports as reachable or unreachable. */
public final class LocalStorages implements Sensor {
  /**
   * A storage is unknown for a moment after each start, so that is noted only after two minutes.
   */
  static final int UNKNOWN_READINGS_MAX = 24;

  /** After the loss of an uplink, results are collected every second for this long. */
  private static final Duration URGENT = Duration.ofSeconds(10);

  /** The API uses no check that began longer ago. */
  private static final Duration CHECK_AGE_MAX = Duration.ofMinutes(2);

  private final LocalApi api;
  private final NodeName self;

  /** For how many readings in a row each storage has been unknown. */
  private final Map<Facility, Integer> unknownReadings = new HashMap<>();

  /** When the last uplink fault began; set by {@link #uplinkLost}. */
  private volatile long uplinkLostNanos = System.nanoTime() - CHECK_AGE_MAX.toNanos();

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
    return Duration.ofSeconds(sinceUplinkLost().compareTo(URGENT) < 0 ? 1 : 5);
  }

  @Override
  public Duration timeout() {
    return Duration.ofSeconds(30);
  }

  /** The API repeats a check after at most 15 s, and reports one that hangs after 20 s. */
  @Override
  public Duration lag() {
    return Duration.ofSeconds(35);
  }

  @Override
  public boolean measures(Facility facility) {
    return facility.kind() == ImpairmentKind.STORAGE;
  }

  @Override
  public SensorReading read(ImpairmentSettings settings) throws IOException {
    return reading(api.poll("/nodes/" + self + "/storage", parameters()));
  }

  /** A storage may use the same cable. */
  @Override
  public boolean uplinkLost() {
    uplinkLostNanos = System.nanoTime();
    return true;
  }

  private Duration sinceUplinkLost() {
    return Duration.ofNanos(System.nanoTime() - uplinkLostNanos);
  }

  Map<String, String> parameters() {
    Map<String, String> parameters = new HashMap<>(Map.of("enabled", "1", "verify", "1"));
    Duration age = sinceUplinkLost();
    if (age.compareTo(CHECK_AGE_MAX) < 0) {
      parameters.put("verify-age", Long.toString(age.toMillis()));
    }
    return parameters;
  }

  SensorReading reading(JsonNode rows) {
    Map<Facility, String> faults = new HashMap<>();
    Set<Facility> working = new HashSet<>();
    Set<Facility> unknown = new HashSet<>();
    List<SensorNote> notes = new ArrayList<>();
    for (JsonNode row : rows) {
      Facility storage = Facility.storage(row.path("storage").asString(""));
      String reason = row.path("reason").asString("its check has not ended");
      switch (row.path("reachability").asString("")) {
        case "reachable" -> working.add(storage);
        case "unreachable" -> faults.put(storage, reason);
        default -> {
          unknown.add(storage);
          if (unknownReadings.merge(storage, 1, Integer::sum) > UNKNOWN_READINGS_MAX) {
            notes.add(
                SensorNote.unmonitored(
                    "cannot verify storage '" + storage.name() + "': " + reason));
          }
        }
      }
    }
    unknownReadings.keySet().retainAll(unknown);
    return new SensorReading(faults, working, unknown, false, notes);
  }
}
