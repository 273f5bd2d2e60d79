package org.quorate.ha.forecast;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.text.Wording;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The failover capacity: how many arbitrary nodes may fail at once such that every HA guest is
 * recovered. It considers memory, rules, storages and quorum.
 *
 * @param nodes the number of tolerated node failures
 * @param exact every set of nodes was simulated; otherwise only those with the most HA memory
 * @param open more failures might be tolerated, but were not simulated
 * @param broken the forecast for the first failing set with one more node; null = no simulated set
 *     failed
 * @param displaced the expendable guests that a tolerated failure shuts down or leaves down
 */
public record Capacity(
    int nodes, boolean exact, boolean open, @Nullable Forecast broken, List<ServiceId> displaced) {
  /** More guests are only counted, so that the sentence stays short. */
  private static final int NAMED_MAX = 5;

  /** The maximum number of node sets simulated per set size. */
  private static final int SETS_MAX = 60;

  /** Guests times sets: the amount that can be simulated within a second or two. */
  private static final int WORK_MAX = 8_000;

  /**
   * Computes how many node failures the cluster currently tolerates.
   *
   * @param most the maximum number of failures to simulate
   */
  public static Capacity of(Situation situation, int most) {
    Forecasts forecasts = new Forecasts(situation, ForecastTimings.AT_ONCE);
    List<NodeName> heaviest = heaviestFirst(situation);
    int sets = Math.clamp(WORK_MAX / Math.max(1, situation.services().size()), 1, SETS_MAX);
    boolean exact = true;
    SortedSet<ServiceId> displaced = new TreeSet<>();
    int end = Math.min(most, heaviest.size() - 1);
    for (int lost = 1; lost <= end; lost++) {
      List<SortedSet<NodeName>> tried = new ArrayList<>();
      exact &= choose(heaviest, lost, sets, tried);
      List<ServiceId> byFewer = List.copyOf(displaced);
      for (SortedSet<NodeName> set : tried) {
        Forecast forecast = forecasts.losing(set);
        if (!forecast.isTolerated()) {
          return new Capacity(lost - 1, exact, false, forecast, byFewer);
        }
        forecast.stranded().stream()
            .filter(Forecast.Stranded::displaced)
            .forEach(guest -> displaced.add(guest.sid()));
        forecast.moves().stream()
            .filter(move -> move.roomFor().isPresent())
            .forEach(move -> displaced.add(move.sid()));
      }
    }
    return new Capacity(
        Math.max(0, end), exact, end < heaviest.size() - 1, null, List.copyOf(displaced));
  }

  private static List<NodeName> heaviestFirst(Situation situation) {
    Map<NodeName, Long> haMemory = new HashMap<>();
    situation
        .guests()
        .forEach((sid, guest) -> {
          if (situation.services().containsKey(sid)) {
            haMemory.merge(guest.home(), guest.size().memoryBytes(), Long::sum);
          }
        });
    List<NodeName> nodes = new ArrayList<>(situation.online());
    nodes.sort(
        Comparator.comparingLong((NodeName node) -> -haMemory.getOrDefault(node, 0L))
            .thenComparing(Comparator.naturalOrder()));
    return nodes;
  }

  /**
   * Enumerates the node sets of that size, most heavily loaded first; returns false if there are
   * more than requested.
   */
  private static boolean choose(
      List<NodeName> nodes, int size, int max, List<SortedSet<NodeName>> sets) {
    int[] chosen = new int[size];
    for (int i = 0; i < size; i++) {
      chosen[i] = i;
    }
    while (true) {
      if (sets.size() == max) {
        return false;
      }
      SortedSet<NodeName> set = new TreeSet<>();
      for (int index : chosen) {
        set.add(nodes.get(index));
      }
      sets.add(set);
      int last = size - 1;
      while (last >= 0 && chosen[last] == nodes.size() - size + last) {
        last--;
      }
      if (last < 0) {
        return true;
      }
      chosen[last]++;
      for (int i = last + 1; i < size; i++) {
        chosen[i] = chosen[i - 1] + 1;
      }
    }
  }

  /** For display: the tolerated failures, and what fails beyond them. */
  public Message sentence() {
    return tolerated().then("; ", beyond());
  }

  private Message tolerated() {
    if (nodes == 0) {
      return Message.of("capacity.none", "the cluster cannot tolerate a node failure");
    }
    Message count = Message.of("capacity.failures", "{count} node {count|failure|failures}", nodes);
    Message failures = open ? Message.of("capacity.at-least", "at least {failures}", count) : count;
    Message tolerance =
        exact
            ? Message.of("capacity.exact", "the cluster tolerates {failures}", failures)
            : Message.of(
                "capacity.estimated", "the cluster probably tolerates {failures}", failures);
    return displaced.isEmpty()
        ? Message.of(
            "capacity.all-recovered", "{tolerance} with all HA guests recovered", tolerance)
        : tolerance.then(
            "; ",
            Message.of(
                "capacity.displaced",
                "expendable guests may be shut down or stay down: {guests}",
                Wording.some(displaced, NAMED_MAX)));
  }

  /** What fails if one more node is lost; empty if nothing does. */
  Message beyond() {
    if (broken == null) {
      return Message.EMPTY;
    }
    Message lost =
        broken.lost().stream()
            .map(node -> Message.verbatim(node.value()))
            .reduce(Wording::both)
            .orElse(Message.EMPTY);
    if (!broken.quorate()) {
      return Message.of("capacity.no-quorum", "without {nodes} there is no quorum", lost);
    }
    return broken.stranded().stream()
        .filter(Forecast.Stranded::isLoss)
        .findFirst()
        .map(guest ->
            guest.shortage() == Forecast.Shortage.OVERCOMMITS
                ? Message.of(
                    "capacity.may-fail",
                    "without {nodes}, {sid} may fail to start ({why})",
                    lost,
                    guest.sid(),
                    guest.why())
                : Message.of(
                    "capacity.stranded",
                    "without {nodes}, {sid} cannot run ({why})",
                    lost,
                    guest.sid(),
                    guest.why()))
        .orElse(
            Message.of(
                "capacity.unstable",
                "without {nodes} the guest placement does not stabilize",
                lost));
  }
}
