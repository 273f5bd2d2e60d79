package org.quorate.simulator.ha.invariant;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.rules.Compilation;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/** Where guests could run, by the world's true state. */
final class Placements {
  private Placements() {}

  static CompiledRules rules(World world) {
    Set<NodeName> nodes = new TreeSet<>();
    world.nodes().forEach(node -> nodes.add(node.name));
    return Compilation.of(world.rules.rules(), nodes).compiled();
  }

  /** The guest and its positive affinity partners. */
  static List<ServiceId> bundle(CompiledRules rules, ServiceId guest) {
    return Stream.concat(Stream.of(guest), rules.positive(guest).stream()).toList();
  }

  /**
   * Whether the settings and a recent fault may keep the guest off the node. {@link QuarantineEnds}
   * checks that the status' quarantines are justified.
   */
  static boolean mayBeAvoided(World world, ManagerStatus status, ServiceId guest, SimNode node) {
    Demands demands = world.demands;
    return (demands.enables(ImpairmentAction.AVOID, guest, ImpairmentKind.QUARANTINE)
            && Impairments.quarantined(status).contains(node.name))
        || demands.monitoring().concerns(guest).stream()
            .anyMatch(facility ->
                demands.enables(ImpairmentAction.AVOID, guest, facility.kind())
                    && node.facilities.mayBeImpaired(facility));
  }

  /** Whether the node is in service, and has provided all that the guest needs for long enough. */
  static boolean serves(World world, ManagerStatus status, ServiceId guest, SimNode node) {
    return status.node(node.name) == NodeState.ONLINE
        && !status.maintenanceRequests().contains(node.name)
        && node.isSound()
        && node.isStartable(guest)
        && !node.mayLackStorage()
        && world.demands.monitoring().needs(guest).stream()
            .noneMatch(node.facilities::mayBeImpaired)
        && !node.facilities.reloads.occurredWithin(Facilities.LAG_MS);
  }

  static long count(World world, Predicate<SimNode> which) {
    return world.nodes().stream().filter(which).count();
  }

  /** Whether most of the nodes that surely report may count as lacking the facility. */
  static boolean mayBeWidespread(World world, Facility facility) {
    return mayBeMost(world, count(world, node -> node.facilities.mayBeImpaired(facility)));
  }

  static boolean mayBeMost(World world, long nodes) {
    return 2 * nodes
        > count(
            world,
            node ->
                node.isSound()
                    && node.profile() == Profile.FAST
                    && node.facilities.hasJustReported());
  }

  /** The master's records of past failures and moves are in wall time. */
  static boolean clocksAreRight(World world) {
    return world.nodes().stream().noneMatch(node -> node.clock.wasStepped());
  }
}
