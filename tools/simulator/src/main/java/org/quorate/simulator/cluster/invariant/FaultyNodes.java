package org.quorate.simulator.cluster.invariant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** Which nodes have a fault, or may still be recovering from one. */
public final class FaultyNodes {
  /** A watchdog fires at most 31 s after a fault, and the host then boots and rejoins. */
  private static final long RECOVERY_MS = 70_000;

  /** The same where the watchdog fires after 90 s. */
  private static final long SLOW_RECOVERY_MS = 130_000;

  /** A fault on these nodes. */
  public record Period(Set<NodeName> nodes, long fromMs, long untilMs) {}

  private final List<Period> planned;

  /** Those, and one for each time that a node was off. */
  private final List<Period> periods;

  /** The index of the period of each node that is off now. */
  private final Map<NodeName, Integer> off = new HashMap<>();

  private final int minority;
  private final boolean leases;

  public FaultyNodes(World.Shape shape, List<Period> periods) {
    this.periods = new ArrayList<>(periods);
    this.planned = List.copyOf(periods);
    this.minority = minority(shape.nodes());
    this.leases = !shape.around().witness() || shape.nodes() % 2 == 0;
  }

  /** The largest minority; one of two nodes is a minority beside the other and the QDevice. */
  public static int minority(int nodes) {
    return Math.max(1, (nodes - 1) / 2);
  }

  /** Whether the nodes promise leases, which they do not with a QDevice that uses lms. */
  boolean promiseLeases() {
    return leases;
  }

  /** A fenced node stays off after its fault has ended, and is faulty for that long. */
  void observe(SimNode node) {
    if (!node.powered() && off.putIfAbsent(node.name, periods.size()) == null) {
      periods.add(new Period(Set.of(node.name), node.nowMs(), Integer.MAX_VALUE));
    } else if (node.powered() && off.remove(node.name) instanceof Integer index) {
      periods.set(index, new Period(Set.of(node.name), periods.get(index).fromMs(), node.nowMs()));
    }
  }

  /** The faulty nodes; empty if they are no minority, or were not a moment ago. */
  Optional<Set<NodeName>> confinedTo(long nowMs) {
    long sinceMs = nowMs - recoveryMs();
    boolean confined =
        at(sinceMs).size() <= minority
            && periods.stream()
                .filter(period -> sinceMs <= period.fromMs() && period.fromMs() <= nowMs)
                .allMatch(period -> at(period.fromMs()).size() <= minority);
    return confined ? Optional.of(at(nowMs)) : Optional.empty();
  }

  /** When a fault last began or ended on a node; 0 before the first. */
  long changedMs(long nowMs) {
    return planned.stream()
        .filter(period -> !period.nodes().isEmpty())
        .flatMapToLong(period -> LongStream.of(period.fromMs(), period.untilMs()))
        .filter(ms -> ms <= nowMs)
        .max()
        .orElse(0);
  }

  private Set<NodeName> at(long ms) {
    return periods.stream()
        .filter(period -> period.fromMs() <= ms && ms <= period.untilMs() + recoveryMs())
        .flatMap(period -> period.nodes().stream())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private long recoveryMs() {
    return leases ? RECOVERY_MS : SLOW_RECOVERY_MS;
  }
}
