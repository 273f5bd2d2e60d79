package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.forecast.ForecastData.ForecastCause;
import org.quorate.ha.forecast.ForecastData.ForecastFencing;
import org.quorate.ha.forecast.ForecastData.ForecastTarget;
import org.quorate.ha.forecast.ForecastData.StrandingCause;
import org.quorate.ha.situation.GuestConstraints;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.ha.status.Values;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** {@link ForecastData} with the memory of the remaining nodes, the fencing times and causes. */
public record ForecastDetails(Situation situation, ForecastTimings pace) {
  private static final Function<Map<ServiceId, Situation.Guest>, Map<NodeName, Long>>
      RUNNING_BYTES =
          guests ->
              guests.values().stream()
                  .filter(Situation.Guest::running)
                  .collect(
                      Collectors.toMap(
                          Situation.Guest::home, guest -> guest.size().memoryBytes(), Long::sum));

  public ForecastData of(Forecast forecast) {
    return of(forecast, null);
  }

  public ForecastData of(Forecast forecast, @Nullable LossImpact impact) {
    Map<String, ForecastCause> causes = new TreeMap<>();
    forecast
        .stranded()
        .forEach(guest -> causes.put(guest.sid().toString(), cause(guest, forecast)));
    return ForecastData.of(
        forecast,
        targets(forecast),
        forecast.lost().stream().map(this::fencing).toList(),
        causes,
        impact);
  }

  private List<ForecastTarget> targets(Forecast forecast) {
    Set<ServiceId> leaving = new HashSet<>();
    forecast.stranded().forEach(guest -> leaving.add(guest.sid()));
    Map<ServiceId, NodeName> arrivals = new HashMap<>();
    forecast.restarts().forEach(restart -> arrivals.put(restart.sid(), restart.to()));
    forecast.moves().forEach(move -> arrivals.put(move.sid(), move.to()));
    Map<NodeName, Long> used = new HashMap<>(Values.derived(situation.guests(), RUNNING_BYTES));
    Map<NodeName, Long> arriving = new HashMap<>();
    leaving.addAll(arrivals.keySet());
    for (ServiceId sid : leaving) {
      Situation.Guest guest = Objects.requireNonNull(situation.guests().get(sid));
      NodeName target = arrivals.get(sid);
      long bytes = guest.size().memoryBytes();
      if (guest.running()) {
        used.merge(guest.home(), -bytes, Long::sum);
      }
      if (target != null) {
        used.merge(target, bytes, Long::sum);
        arriving.merge(target, bytes, Long::sum);
      }
    }
    List<ForecastTarget> targets = new ArrayList<>();
    situation
        .members()
        .forEach((node, member) -> {
          if (member.online() && !forecast.lost().contains(node)) {
            targets.add(
                new ForecastTarget(
                    node,
                    member.memoryBytes(),
                    used.getOrDefault(node, 0L),
                    arriving.getOrDefault(node, 0L)));
          }
        });
    return targets;
  }

  private ForecastFencing fencing(NodeName node) {
    Situation.Member member = situation.members().get(node);
    return member != null && member.fenceable()
        ? new ForecastFencing(node, true, (pace.proofMs() + member.fenceDelayMs()) / 1000.0)
        : new ForecastFencing(node, false, null);
  }

  private ForecastCause cause(Forecast.Stranded guest, Forecast forecast) {
    Optional<Message> pin = pin(guest);
    ServiceRecord record = situation.status().services().get(guest.sid());
    StrandingCause cause;
    if (!forecast.quorate()) {
      cause = StrandingCause.NO_QUORUM;
    } else if (pin.isPresent()) {
      cause = StrandingCause.LOCAL_RESOURCE;
    } else if (!guest.highlyAvailable()) {
      cause = StrandingCause.NOT_MANAGED;
    } else if (situation.status().disarm() != null) {
      cause = StrandingCause.DISARMED;
    } else if (record != null && record.state() == ServiceState.ERROR) {
      cause = StrandingCause.ERROR;
    } else {
      cause = StrandingCause.PLACEMENT;
    }
    return new ForecastCause(cause, pin.orElse(null));
  }

  private Optional<Message> pin(Forecast.Stranded stranded) {
    if (stranded.highlyAvailable()) {
      return situation.placement().starts().pin(stranded.sid());
    }
    boolean replicated = situation.placement().replicas().guest(stranded.sid()).isPresent();
    return Optional.ofNullable(situation.guests().get(stranded.sid()))
        .flatMap(guest -> GuestConstraints.of(guest, situation.storages(), replicated).pin());
  }
}
