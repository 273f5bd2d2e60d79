package org.quorate.ha.forecast;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.ha.situation.GuestConstraints;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** {@link ForecastData} with the memory of the remaining nodes, the fencing times and causes. */
public record ForecastDetails(Situation situation, ForecastTimings pace) {
  /** Memory is in bytes; {@code causes} has an entry for each guest that is not recovered. */
  public Map<String, Object> of(Forecast forecast) {
    Map<String, Object> data = ForecastData.of(forecast);
    data.put(
        "targets",
        situation.online().stream()
            .filter(node -> !forecast.lost().contains(node))
            .map(node -> target(node, forecast))
            .toList());
    data.put("fencing", forecast.lost().stream().map(this::fencing).toList());
    Map<String, Object> causes = new TreeMap<>();
    forecast
        .stranded()
        .forEach(guest -> causes.put(guest.sid().toString(), cause(guest, forecast)));
    data.put("causes", causes);
    return data;
  }

  private Map<String, Object> target(NodeName node, Forecast forecast) {
    Map<ServiceId, NodeName> places = new HashMap<>();
    situation
        .guests()
        .forEach(
            (sid, guest) -> {
              if (guest.running()) {
                places.put(sid, guest.home());
              }
            });
    forecast.stranded().forEach(guest -> places.remove(guest.sid()));
    Map<ServiceId, NodeName> arrivals = new HashMap<>();
    forecast.restarts().forEach(restart -> arrivals.put(restart.sid(), restart.to()));
    forecast.moves().forEach(move -> arrivals.put(move.sid(), move.to()));
    places.putAll(arrivals);
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("node", node.value());
    Optional.ofNullable(situation.members().get(node))
        .map(Situation.Member::memoryBytes)
        .ifPresent(bytes -> row.put("maxmem", bytes));
    row.put("assigned", memoryOn(node, places));
    row.put("added", memoryOn(node, arrivals));
    return row;
  }

  private long memoryOn(NodeName node, Map<ServiceId, NodeName> places) {
    return places.entrySet().stream()
        .filter(place -> place.getValue().equals(node))
        .map(place -> situation.guests().get(place.getKey()))
        .filter(Objects::nonNull)
        .mapToLong(guest -> guest.size().memoryBytes())
        .sum();
  }

  private Map<String, Object> fencing(NodeName node) {
    Situation.Member member = situation.members().get(node);
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("node", node.value());
    row.put("device", member != null && member.fenceable() ? 1 : 0);
    if (member != null && member.fenceable()) {
      row.put("seconds", (pace.proofMs() + member.fenceDelayMs()) / 1000.0);
    }
    return row;
  }

  private Map<String, Object> cause(Forecast.Stranded guest, Forecast forecast) {
    Optional<String> pin = pin(guest);
    ServiceRecord record = situation.status().services().get(guest.sid());
    String cause;
    if (!forecast.quorate()) {
      cause = "no-quorum";
    } else if (pin.isPresent()) {
      cause = "local-resource";
    } else if (!guest.highlyAvailable()) {
      cause = "not-managed";
    } else if (situation.status().disarm() != null) {
      cause = "disarmed";
    } else if (record != null && record.state() == ServiceState.ERROR) {
      cause = "error";
    } else {
      cause = "placement";
    }
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("cause", cause);
    pin.ifPresent(text -> row.put("resource", text));
    return row;
  }

  private Optional<String> pin(Forecast.Stranded stranded) {
    if (stranded.highlyAvailable()) {
      return situation.placement().starts().pin(stranded.sid());
    }
    boolean replicated = situation.placement().replicas().guest(stranded.sid()).isPresent();
    return Optional.ofNullable(situation.guests().get(stranded.sid()))
        .flatMap(guest -> GuestConstraints.of(guest, situation.storages(), replicated).pin());
  }
}
