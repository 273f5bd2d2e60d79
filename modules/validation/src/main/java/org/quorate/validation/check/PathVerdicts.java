package org.quorate.validation.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;
import org.quorate.ha.observed.ValidationResult;
import org.quorate.ha.observed.ValidationResult.ValidationCheck;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.validation.probe.PathMeasurement;

/**
 * Judges the paths between all pairs of nodes in one network, and finds the nodes at fault. Pure.
 *
 * @param paths from each node to each other one
 * @param limitMicros of the round-trip time between two nodes
 */
record PathVerdicts(
    ValidationCheck check,
    String subject,
    SortedMap<NodeName, Map<NodeName, PathMeasurement>> paths,
    ToLongBiFunction<NodeName, NodeName> limitMicros) {

  /** A single lost packet happens in any network. */
  private static final int LOSSES_TOLERATED = 1;

  /** A pair has only the first that applies. */
  private enum Fault {
    UNREACHABLE,
    DIFFERENT_MTU,
    LOSS,
    PATH_MTU,
    LATENCY
  }

  private record Pair(NodeName one, NodeName other, PathMeasurement there, PathMeasurement back) {
    Stream<NodeName> ends() {
      return Stream.of(one, other);
    }

    Stream<PathMeasurement> both() {
      return Stream.of(there, back);
    }
  }

  List<ValidationResult> results() {
    Map<Fault, List<Pair>> faulty = new EnumMap<>(Fault.class);
    List<Pair> intact = new ArrayList<>();
    for (Pair pair : pairs()) {
      fault(pair)
          .map(fault -> faulty.computeIfAbsent(fault, _ -> new ArrayList<>()))
          .orElse(intact)
          .add(pair);
    }
    List<ValidationResult> results = new ArrayList<>();
    Set<NodeName> blamed = new HashSet<>();
    faulty.forEach((fault, pairs) -> {
      List<NodeName> culprits = culprits(pairs);
      blamed.addAll(culprits);
      results.add(check.failed(subject, culprits, detail(fault, pairs, culprits), remedy(fault)));
    });
    List<NodeName> others = Run.without(paths.keySet(), blamed);
    if (!others.isEmpty() && !intact.isEmpty()) {
      results.add(check.passed(subject, others, figures(intact)));
    }
    return results;
  }

  boolean isSilent() {
    return pairs().stream().allMatch(pair -> fault(pair).equals(Optional.of(Fault.UNREACHABLE)));
  }

  private List<Pair> pairs() {
    List<Pair> pairs = new ArrayList<>();
    for (NodeName one : paths.keySet()) {
      paths
          .headMap(one)
          .keySet()
          .forEach(other -> pairs.add(new Pair(other, one, path(other, one), path(one, other))));
    }
    return pairs;
  }

  private PathMeasurement path(NodeName from, NodeName to) {
    return paths.getOrDefault(from, Map.of()).getOrDefault(to, PathMeasurement.UNREACHABLE);
  }

  private Optional<Fault> fault(Pair pair) {
    if (pair.both().anyMatch(path -> path.largest() == 0)) {
      return Optional.of(Fault.UNREACHABLE);
    } else if (pair.there().mtu() != pair.back().mtu()) {
      return Optional.of(Fault.DIFFERENT_MTU);
    } else if (pair.both().mapToInt(PathMeasurement::lost).sum() > LOSSES_TOLERATED) {
      return Optional.of(Fault.LOSS); // which also makes the largest size uncertain
    } else if (pair.both().anyMatch(path -> path.largest() < path.mtu())) {
      return Optional.of(Fault.PATH_MTU);
    }
    return micros(pair) > limitMicros.applyAsLong(pair.one(), pair.other())
        ? Optional.of(Fault.LATENCY)
        : Optional.empty();
  }

  /** Both ends measure the same round trip, and only a busy sender can add to it. */
  private static long micros(Pair pair) {
    return Math.min(pair.there().micros(), pair.back().micros());
  }

  /**
   * The nodes that fail with most others, if that explains all pairs; otherwise all of their ends.
   */
  private List<NodeName> culprits(List<Pair> pairs) {
    List<NodeName> most =
        paths.keySet().stream()
            .filter(node ->
                2 * pairs.stream().flatMap(Pair::ends).filter(node::equals).count()
                    > paths.size() - 1)
            .toList();
    return pairs.stream().allMatch(pair -> pair.ends().anyMatch(most::contains))
        ? most
        : ends(pairs);
  }

  private static List<NodeName> ends(List<Pair> pairs) {
    return pairs.stream().flatMap(Pair::ends).distinct().sorted().toList();
  }

  private Message detail(Fault fault, List<Pair> pairs, List<NodeName> culprits) {
    List<NodeName> peers = Run.without(ends(pairs), culprits);
    int possible = culprits.size() * (culprits.size() - 1) / 2;
    Message where =
        !peers.isEmpty()
            ? Message.of("validation.between", "between {nodes} and {peers}", culprits, peers)
            : pairs.size() == possible
                ? Message.of("validation.among", "among {nodes}", culprits)
                : Message.of(
                    "validation.some-pairs",
                    "between {pairs}",
                    pairs.stream().limit(8).map(pair -> pair.one() + "–" + pair.other()).toList());
    List<PathMeasurement> all = pairs.stream().flatMap(Pair::both).toList();
    return switch (fault) {
      case UNREACHABLE -> Message.of("validation.unreachable", "nothing passes {where}", where);
      case DIFFERENT_MTU ->
          Message.of("validation.different-mtu", "the MTU differs: {values}", mtus(pairs));
      case PATH_MTU -> {
        PathMeasurement worst =
            Collections.min(all, Comparator.comparingInt(PathMeasurement::largest));
        yield Message.of(
            "validation.path-mtu",
            "the MTU is {mtu}, but only packets of up to {largest} bytes pass {where}",
            worst.mtu(),
            worst.largest(),
            where);
      }
      case LOSS ->
          Message.of(
              "validation.loss",
              "{lost} of {sent} packets were lost {where}",
              all.stream().mapToInt(PathMeasurement::lost).sum(),
              all.stream().mapToInt(PathMeasurement::sent).sum(),
              where);
      case LATENCY -> {
        Pair worst = Collections.max(pairs, Comparator.comparingLong(PathVerdicts::micros));
        yield Message.of(
            "validation.latency",
            "a round trip takes {time} ms {where}, and the limit is {limit} ms",
            milliseconds(micros(worst)),
            where,
            limitMicros.applyAsLong(worst.one(), worst.other()) / 1000);
      }
    };
  }

  private static Message mtus(List<Pair> pairs) {
    SortedMap<Integer, SortedSet<NodeName>> nodes = new TreeMap<>();
    for (Pair pair : pairs) {
      nodes.computeIfAbsent(pair.there().mtu(), _ -> new TreeSet<>()).add(pair.one());
      nodes.computeIfAbsent(pair.back().mtu(), _ -> new TreeSet<>()).add(pair.other());
    }
    return Message.joined(
        "; ",
        nodes.entrySet().stream()
            .map(one ->
                Message.of(
                    "validation.mtu-on",
                    "{mtu} on {nodes}",
                    one.getKey(),
                    List.copyOf(one.getValue())))
            .toList());
  }

  private Message remedy(Fault fault) {
    return switch (fault) {
      case UNREACHABLE ->
          check == ValidationCheck.GUEST_NETWORK
              ? Message.of(
                  "validation.remedy.frames",
                  "Check the bridge's uplink, and that its switch port carries this VLAN and accepts several MAC addresses. If the bridge is not meant to connect the nodes, run 'quorate validate declare BRIDGE routed' or 'isolated'.")
              : Message.of(
                  "validation.remedy.packets",
                  "Check the interface, its cable and its switch port, and that no firewall drops pings between the nodes.");
      case DIFFERENT_MTU ->
          Message.of("validation.remedy.different-mtu", "Set the same MTU on all nodes.");
      case PATH_MTU ->
          Message.of(
              "validation.remedy.path-mtu",
              "Raise the MTU of the switch ports and uplinks on the way, or lower it on all nodes.");
      case LOSS ->
          Message.of(
              "validation.remedy.loss",
              "Check the cables, the error counters of the interfaces and switch ports, and the network's load.");
      case LATENCY ->
          Message.of(
              "validation.remedy.latency",
              "Use a faster or less loaded network. If the nodes are at different sites, define these with 'ha-manager site'.");
    };
  }

  private Message figures(List<Pair> intact) {
    int mtu = intact.stream().mapToInt(pair -> pair.there().mtu()).min().orElseThrow();
    return check == ValidationCheck.GUEST_NETWORK
        ? Message.of("validation.frames-pass", "frames pass at the full MTU of {mtu}", mtu)
        : Message.of(
            "validation.packets-pass",
            "MTU {mtu}, round trip up to {time} ms",
            mtu,
            milliseconds(intact.stream().mapToLong(PathVerdicts::micros).max().orElseThrow()));
  }

  static Message milliseconds(long micros) {
    return Message.decimal(micros / 1000.0, 2);
  }
}
