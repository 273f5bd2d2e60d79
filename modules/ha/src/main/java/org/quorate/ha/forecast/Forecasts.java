package org.quorate.ha.forecast;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.conf.QuorumRules;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.situation.Situation;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Computes forecasts for one situation, without its {@link Bystanders} where that saves work. */
public final class Forecasts {
  private final Situation situation;
  private final ForecastTimings pace;
  private final Bystanders bystanders;

  /** The simulation of all guests; null until a forecast needs it. */
  private @Nullable FailureSimulation complete;

  public Forecasts(Situation situation, ForecastTimings pace) {
    this.situation = situation;
    this.pace = pace;
    this.bystanders = new Bystanders(situation);
  }

  /** Forecasts the failure of these nodes. */
  public Forecast losing(SortedSet<NodeName> lost) {
    Set<NodeName> left = new HashSet<>(situation.online());
    left.removeAll(lost);
    return situation.count(left).isQuorate()
        ? simulate(lost, simulation -> simulation.losing(lost))
        : completely(simulation -> simulation.losing(lost));
  }

  /**
   * Forecasts the failure of these nodes together with faults of the others.
   *
   * @param count the votes that remain
   * @param faults all impairments, with the new ones as just suspected
   */
  public WithFaults losing(SortedSet<NodeName> lost, QuorumRules.Count count, Impairments faults) {
    Set<NodeName> affected = new HashSet<>(lost);
    affected.addAll(faults.nodes());
    return count.isQuorate()
        ? simulate(affected, simulation -> simulation.losing(lost, count, faults))
        : completely(simulation -> simulation.losing(lost, count, faults));
  }

  /**
   * A forecast with impairments.
   *
   * @param arrivals of the guests that leave a node that has not failed
   * @param verdicts about the guests that remain on an impaired node
   */
  public record WithFaults(
      Forecast forecast,
      Map<ServiceId, Arrival> arrivals,
      Map<ServiceId, EvacuationVerdict> verdicts) {}

  /** A guest runs on that node this long after the failure; {@code live} = without a restart. */
  public record Arrival(NodeName node, long afterMs, boolean live) {}

  /** Forecasts the failure of each online node, one at a time. */
  public List<Forecast> losingEach() {
    List<NodeName> nodes = List.copyOf(situation.online());
    return (bystanders.areMajority(Set.of()) ? nodes.parallelStream() : nodes.stream())
        .map(node -> losing(new TreeSet<>(Set.of(node))))
        .toList();
  }

  /**
   * @param affected the nodes whose guests must all be simulated
   */
  private <T> T simulate(Set<NodeName> affected, Function<FailureSimulation, T> forecast) {
    if (!bystanders.areMajority(affected)) {
      return completely(forecast);
    }
    FailureSimulation reduced = bystanders.simulation(affected, pace);
    // The first check of a running guest waits for a worker too, and its result wakes the master.
    Set<NodeName> withBusy = new HashSet<>(affected);
    if (withBusy.addAll(reduced.busyNodes())) {
      return simulate(withBusy, forecast);
    }
    T result = forecast.apply(reduced);
    if (reduced.mayHaveRebalanced()) {
      return completely(forecast); // it chooses among all guests
    }
    assert result.equals(completely(forecast)) : "an omitted guest changes the forecast";
    return result;
  }

  /** Unlike the reduced simulations, this one is shared. */
  private synchronized <T> T completely(Function<FailureSimulation, T> forecast) {
    if (complete == null) {
      complete = new FailureSimulation(situation, pace);
    }
    return forecast.apply(complete);
  }
}
