package org.quorate.health.protection;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.ha.forecast.Forecast;
import org.quorate.health.incident.Incident;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * What the failure of a guest's node or site costs inside this cluster. It runs each forecast when
 * it is first needed.
 */
final class FailoverCosts {
  private final Function<SortedSet<NodeName>, Forecast> forecasts;
  private final Set<NodeName> online;
  private final List<Incident> incidents;
  private final Map<SortedSet<NodeName>, Map<String, RecoveryCost>> known = new HashMap<>();

  FailoverCosts(
      Function<SortedSet<NodeName>, Forecast> forecasts,
      Set<NodeName> online,
      List<Incident> incidents) {
    this.forecasts = forecasts;
    this.online = online;
    this.incidents = incidents;
  }

  /**
   * @param lost includes the guest's node
   */
  RecoveryCost of(ReportedGuest guest, SortedSet<NodeName> lost) {
    RecoveryCost cost;
    if (!online.contains(guest.node())) {
      cost =
          RecoveryCost.without(
              RecoveryCost.Recovery.UNKNOWN,
              Message.of("protection.node-offline", "its node is offline"));
    } else if (guest.status().equals("stopped")) {
      cost =
          RecoveryCost.without(
              RecoveryCost.Recovery.NOT_RUNNING,
              Message.of("protection.stopped", "it is not running"));
    } else {
      cost =
          known
              .computeIfAbsent(lost, nodes -> costs(forecasts.apply(nodes)))
              .getOrDefault(
                  guest.vmid().toString(),
                  RecoveryCost.without(
                      RecoveryCost.Recovery.UNKNOWN,
                      Message.of("protection.no-forecast", "the forecast has no result for it")));
    }
    return cost.shownBy(lastIncident(guest, lost.size()));
  }

  static Map<String, RecoveryCost> costs(Forecast forecast) {
    Map<String, RecoveryCost> costs = new HashMap<>();
    for (Forecast.Restart restart : forecast.restarts()) {
      costs.put(
          restart.sid().name(),
          new RecoveryCost(
              RecoveryCost.Recovery.AUTOMATIC,
              restart.replica().isPresent()
                  ? Message.of(
                      "protection.ha-replica",
                      "HA restarts it on node '{node}' from its replica",
                      restart.to())
                  : Message.of("protection.ha", "HA restarts it on node '{node}'", restart.to()),
              Optional.of(Math.ceilDiv(restart.runsMs(), 1000)),
              restart.replica().map(FailoverCosts::lostSeconds).orElse(Optional.of(0L)),
              Optional.empty()));
    }
    forecast
        .stranded()
        .forEach(guest ->
            costs.put(
                guest.sid().name(), RecoveryCost.without(RecoveryCost.Recovery.NONE, guest.why())));
    return costs;
  }

  /** The forecast has the age in completed minutes, so the next one is the upper bound. */
  private static Optional<Long> lostSeconds(Forecast.Replica replica) {
    return replica.minutes().map(minutes -> (minutes + 1) * 60);
  }

  /** The name tells the guest from an earlier one with its ID. */
  private Optional<RecoveryCost.RecoveryProof> lastIncident(ReportedGuest guest, int nodes) {
    return incidents.stream()
        .filter(
            incident -> incident.number() > 0 && (nodes == 1 || incident.nodes().size() >= nodes))
        .flatMap(incident ->
            incident.guests().stream()
                .filter(one ->
                    one.vmid() == guest.vmid().value()
                        && one.name().equals(guest.name())
                        && one.managed())
                .filter(one ->
                    one.fate() == Incident.Fate.RESTARTED || one.fate() == Incident.Fate.ERROR)
                .map(one -> proof(incident, one)))
        .max(Comparator.comparing(RecoveryCost.RecoveryProof::time));
  }

  private static RecoveryCost.RecoveryProof proof(Incident incident, Incident.AffectedGuest guest) {
    return new RecoveryCost.RecoveryProof(
        RecoveryCost.RecoveryProof.Kind.INCIDENT,
        incident.lostMs() / 1000,
        guest.fate() == Incident.Fate.RESTARTED,
        incident.downtimeMs(guest).stream().mapToObj(ms -> Math.ceilDiv(ms, 1000)).findAny(),
        Integer.toString(incident.number()));
  }
}
