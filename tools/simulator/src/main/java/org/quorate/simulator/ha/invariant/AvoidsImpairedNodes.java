package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A node that keeps crashing, has failing hardware or lacks what a guest needs gets no failback,
 * and no new guest while another node will do.
 */
public final class AvoidsImpairedNodes extends Invariant {
  private final MigrationFailures failures = new MigrationFailures();

  /** How often each node in service lost power for long enough that a master saw it. */
  private final Map<NodeName, Integer> crashes = new HashMap<>();

  /** When each node was last seen off after its last such crash. */
  private final Map<NodeName, Long> offMs = new HashMap<>();

  @Override
  public void managed(World world, Witnesses.Management round) {
    failures.note(world, round);
    for (Move move : Move.of(world, round)) {
      if (move.isFailback(world, round.after()) || hasAlternative(world, round, move)) {
        check(!keepsCrashing(world, round.before(), move), () -> move + ", which keeps failing");
        if (world.node(round.by()).isPrompt(Facilities.LAG_MS)) {
          for (Facility facility : world.demands.monitoring().concerns(move.guest())) {
            check(
                !lacks(world, move, facility),
                () -> move + ", where " + facility.name() + " has failed");
          }
        }
      }
    }
    world.nodes().stream().filter(node -> !node.on()).forEach(node -> noteOff(world, round, node));
  }

  private void noteOff(World world, Witnesses.Management round, SimNode node) {
    LrmStatus lrm = world.node(round.by()).knows().lrmStatuses().get(node.name);
    ManagerStatus before = round.before();
    if (before.node(node.name) == NodeState.ONLINE
        && !round.after().node(node.name).isOperational()
        && before.disarm() == null
        && !before.maintenanceRequests().contains(node.name)
        && lrm != null
        && lrm.isByQuorate()
        && lrm.mode() == LrmMode.ACTIVE) {
      crashes.merge(node.name, 1, Integer::sum);
      offMs.put(node.name, node.nowMs());
    } else if (offMs.getOrDefault(node.name, Long.MIN_VALUE) >= node.lostPowerMs()) {
      offMs.put(node.name, node.nowMs());
    }
  }

  private boolean keepsCrashing(World world, ManagerStatus status, Move move) {
    ImpairmentSettings settings = world.demands.monitoring().settings();
    long stableMs = world.schedule.nowMs() - offMs.getOrDefault(move.to().name, 0L);
    return world.demands.enables(ImpairmentAction.AVOID, move.guest(), ImpairmentKind.QUARANTINE)
        && crashes.getOrDefault(move.to().name, 0)
            >= settings.number(ImpairmentOption.QUARANTINE_FAILURES)
        && stableMs + Facilities.LAG_MS < settings.number(ImpairmentOption.QUARANTINE_TIME) * 1000L
        && Placements.clocksAreRight(world)
        && !Placements.mayBeMost(world, Impairments.quarantined(status).size());
  }

  private static boolean lacks(World world, Move move, Facility facility) {
    return world.demands.enables(ImpairmentAction.AVOID, move.guest(), facility.kind())
        && move.to().profile() == Profile.FAST
        && move.to().facilities.of(facility).hasBeenReportedFor(Facilities.LAG_MS)
        && !(facility.equals(Facilities.HARDWARE) && Placements.mayBeWidespread(world, facility));
  }

  private boolean hasAlternative(World world, Witnesses.Management round, Move move) {
    ServiceId guest = move.guest();
    CompiledRules rules = Placements.rules(world);
    boolean couldNotStart = move.kind() == Move.Kind.PLACEMENT && !move.isKnownToRun(world);
    return move.from() != move.to()
        && !couldNotStart
        && rules.positive(guest).isEmpty()
        && rules.negative(guest).isEmpty()
        && !failures.mayBackOff(world, guest)
        && world.nodes().stream()
            .anyMatch(other ->
                other != move.from()
                    && other != move.to()
                    && (move.kind() != Move.Kind.EVACUATION
                        || other.facilities.isSteady(Facilities.LAG_MS))
                    && rules.allows(guest, other.name)
                    && Placements.serves(world, round.after(), guest, other)
                    && !Placements.mayBeAvoided(world, round.before(), guest, other));
  }
}
