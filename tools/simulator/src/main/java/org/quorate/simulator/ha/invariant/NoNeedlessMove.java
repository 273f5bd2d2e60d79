package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.HostClock;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A guest is evacuated only for a fault that concerns it or an affinity partner, whose action is
 * enabled, that has outlasted its grace period, and that most nodes do not have; only to a node
 * that is better; and neither while HA is disarmed nor during a network reload.
 *
 * <p>The state of a node counts once it has had the time to report it.
 */
public final class NoNeedlessMove extends Invariant {
  private static final long LAG_MS = Facilities.LAG_MS;

  /** When a master last stored a status in which HA was armed. */
  private long armedMs;

  @Override
  public void managed(World world, Witnesses.Management round) {
    if (round.before().disarm() == null || round.after().disarm() == null) {
      armedMs = world.schedule.nowMs();
    }
    for (Move move : Move.of(world, round)) {
      if (move.kind() == Move.Kind.EVACUATION) {
        check(round.after().disarm() == null, () -> move + " while HA is disarmed");
        Decision decision =
            new Decision(world, world.node(round.by()), move.from(), List.of(move.to()));
        List<Optional<String>> objections = new ArrayList<>();
        for (ServiceId member : Placements.bundle(Placements.rules(world), move.guest())) {
          world.demands.monitoring().concerns(member).stream()
              .filter(cause -> !cause.equals(Facilities.STORAGE))
              .forEach(cause ->
                  objections.add(
                      decision.objection(member, cause).map(why -> cause.name() + ": " + why)));
        }
        check(
            objections.contains(Optional.<String>empty()),
            () -> move + " needlessly: " + objections.stream().flatMap(Optional::stream).toList());
      }
    }
  }

  @Override
  public void leavesForStorage(World world, SimNode node, ServiceId guest) {
    List<SimNode> others = world.nodes().stream().filter(other -> other != node).toList();
    boolean disarmed =
        world.managerStatus().disarm() != null
            && node.nowMs() - armedMs > LAG_MS
            && node.facilities.isSteady(LAG_MS);
    Optional<String> objection =
        disarmed
            ? Optional.of("HA is disarmed")
            : new Decision(world, node, node, others).objection(guest, Facilities.STORAGE);
    check(
        objection.isEmpty(),
        () -> node.name + " restarts " + guest + " needlessly: " + objection.orElse(""));
  }

  /** One node's decision that a guest leaves for one of these targets. */
  private record Decision(World world, SimNode by, SimNode from, List<SimNode> targets) {
    Optional<String> objection(ServiceId guest, Facility cause) {
      Facilities own = from.facilities;
      long graceMs = world.demands.monitoring().graceMs(cause);
      if (!own.of(cause).occurredWithin(from.nowMs())) {
        return Optional.of("it has never failed");
      }
      if (!world.demands.enables(ImpairmentAction.MIGRATE, guest, cause.kind())) {
        return Optional.of("the action is not enabled");
      }
      if (!by.facilities.isSteady(LAG_MS)) {
        return Optional.empty(); // its reading may be of any age
      }
      if (own.isSteady(LAG_MS) && own.reloads.hasLasted(LAG_MS)) {
        return Optional.of("the network is being reloaded");
      }
      long fastClockMs = graceMs * HostClock.DRIFT_PPM_MAX / 1_000_000;
      if (own.isSteady(graceMs + LAG_MS)
          && own.of(cause).longestWithin(LAG_MS) < graceMs - fastClockMs) {
        return Optional.of("no fault has outlasted the grace period");
      }
      if (2 * Placements.count(world, node -> node.facilities.evidentlyLacks(cause))
          > by.members().size()) {
        return Optional.of("most nodes lack it");
      }
      return targets.stream().allMatch(target -> isNoBetter(target.facilities, guest, cause))
          ? Optional.of("the target is no better")
          : Optional.empty();
    }

    private boolean isNoBetter(Facilities target, ServiceId guest, Facility cause) {
      // With uplinks only reported, a restart for a storage ignores them, as in 0.3.0.
      boolean ignoresUplinks =
          cause.equals(Facilities.STORAGE)
              && !world.demands.enables(ImpairmentAction.AVOID, guest, ImpairmentKind.UPLINK);
      return Stream.concat(Stream.of(cause), world.demands.monitoring().needs(guest).stream())
          .filter(need -> !ignoresUplinks || need.kind() != ImpairmentKind.UPLINK)
          .anyMatch(need -> target.evidentlyLacks(need) || target.isEvidentlyRecovering(need));
    }
  }
}
