package org.quorate.simulator.ha.fault;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/**
 * All Corosync links fail, as when a switch restarts.
 *
 * @param downMs how long each node stays disconnected
 * @param also what else each node is disconnected from
 */
public record NetworkOutage(Map<NodeName, Long> downMs, Set<Part> also) implements Fault {
  /** What may be connected to the same switch. */
  public enum Part {
    STORAGE,
    SECOND_NETWORK,
    BMC,
    QDEVICE
  }

  public NetworkOutage {
    downMs = Collections.unmodifiableMap(new TreeMap<>(downMs));
    also = Collections.unmodifiableSet(new TreeSet<>(also));
  }

  /** Until the last node is back. */
  public long lastsMs() {
    return Collections.max(downMs.values());
  }

  @Override
  public void strike(World world) {
    downMs.forEach((node, ms) -> {
      disconnect(world, node);
      world.schedule.after(ms, () -> connect(world, node, ms));
    });
  }

  private void disconnect(World world, NodeName node) {
    parts(node).forEach(part -> part.strike(world));
    if (also.contains(Part.SECOND_NETWORK)) {
      world.secondNetwork.cut(node);
    }
    downMs.keySet().stream()
        .filter(other -> !other.equals(node))
        .forEach(other -> world.cluster.cut(node, other));
  }

  private void connect(World world, NodeName node, long afterMs) {
    world.tell(() -> node + " is connected again");
    world.stirred();
    downMs.forEach((other, ms) -> {
      if (ms <= afterMs && !other.equals(node)) {
        world.cluster.join(node, other);
        world.cluster.join(other, node);
      }
    });
    world.secondNetwork.join(node);
    parts(node).forEach(part -> part.heal(world));
  }

  private Stream<Fault> parts(NodeName node) {
    return also.stream()
        .flatMap(part ->
            switch (part) {
              case STORAGE -> Stream.of(new QueuedWrites(node));
              case BMC -> Stream.of(new DeadBmc(node));
              case QDEVICE -> Stream.of(new WitnessLoss(Set.of(node)));
              case SECOND_NETWORK -> Stream.empty();
            });
  }

  @Override
  public void heal(World world) {
    // each node returns at its own time
  }
}
