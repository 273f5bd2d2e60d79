package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.rules.CompiledRules;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Lives;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A guest whose node lacks what it needs runs on another node soon after the grace period, if the
 * action is enabled and that node would serve it. A VM keeps its memory unless it has lost its
 * storage.
 *
 * <p>The time counts while all running nodes are undisturbed, and no other node is being evacuated.
 * Exempt are guests with a health probe, a running backup, blocked writes, volumes that cannot be
 * released or a recently failed migration, and restarts of guests with a start order.
 */
public final class MovesWhenItHelps extends Invariant {
  /** With the default grace period, a lost uplink costs at most 30 s. */
  private static final long MIGRATION_MS = 20_000;

  /** A stop, start checks on two nodes, a move and a start. */
  private static final long RESTART_MS = 45_000;

  /** How long a node without storage may use up the limit on nodes, without moving a guest. */
  private static final long TURN_MS = 70_000;

  /** A held guest waits this long for its disks under the new lease. */
  private static final long HELD_MS = 30_000;

  private static final long LOOK_EVERY_MS = 1_000;

  /** A guest that must leave its node, with the instance that ran there. */
  private record Due(SimNode node, Facility cause, Lives.Life life, long sinceMs, boolean held) {}

  private final Map<ServiceId, Due> due = new HashMap<>();
  private final MigrationFailures failures = new MigrationFailures();

  /** For each guest, the impaired nodes that it was on, without immediate repetitions. */
  private final Map<ServiceId, List<SimNode>> visited = new HashMap<>();

  /** When each guest's restart was last ordered; a node repeats that only after minutes. */
  private final Map<ServiceId, Long> restartedMs = new HashMap<>();

  private @Nullable CompiledRules rules;
  private long lookedMs;

  @Override
  public boolean holdsWithALyingDevice() {
    return false;
  }

  @Override
  public void managed(World world, Witnesses.Management round) {
    failures.note(world, round);
    Move.of(world, round).stream()
        .filter(move -> move.kind() == Move.Kind.EVACUATION)
        .forEach(move -> visit(move.guest(), move.from()));
  }

  @Override
  public void leavesForStorage(World world, SimNode node, ServiceId guest) {
    restartedMs.put(guest, node.nowMs());
  }

  @Override
  public void after(World world) {
    if (world.schedule.nowMs() - lookedMs >= LOOK_EVERY_MS) {
      lookedMs = world.schedule.nowMs();
      for (ServiceId guest : world.services().keySet()) {
        List<Lives.Life> lives = world.lives.of(guest);
        if (!lives.isEmpty()) {
          look(world, guest, lives.getLast());
        }
      }
    }
  }

  private void look(World world, ServiceId guest, Lives.Life life) {
    SimNode node = world.node(life.node());
    Due known = due.remove(guest);
    if (known == null) {
      for (Facility cause : world.demands.monitoring().concerns(guest)) {
        if (node.facilities.of(cause).isPresent()) {
          visit(guest, node);
          boolean held = cause.equals(Facilities.STORAGE) && node.held.awaitsDisks(guest);
          Due next = new Due(node, cause, life, lookedMs, held);
          if (Placements.bundle(rules(world), guest).stream()
                  .allMatch(member -> held ? node.held.awaitsDisks(member) : node.runs(member))
              && helps(world, guest, next)) {
            due.putIfAbsent(guest, next);
          }
        }
      }
    } else if (known.node() != node) {
      check(
          life == known.life() || restarts(guest, known.cause()),
          () -> guest + " lost its memory when it left " + known.node().name);
    } else if (helps(world, guest, known)) {
      due.put(guest, known);
      long waitedMs = lookedMs - known.sinceMs();
      check(
          waitedMs <= patienceMs(world, guest, known),
          () ->
              "%s is still on %s, which has lacked %s for %d s"
                  .formatted(guest, node.name, known.cause().name(), waitedMs / 1000));
    }
  }

  private void visit(ServiceId guest, SimNode node) {
    List<SimNode> nodes = visited.computeIfAbsent(guest, _ -> new ArrayList<>());
    if (nodes.isEmpty() || nodes.getLast() != node) {
      nodes.add(node);
    }
  }

  private static boolean restarts(ServiceId guest, Facility cause) {
    return cause.equals(Facilities.STORAGE) || !GuestType.VM.matches(guest);
  }

  private static long patienceMs(World world, ServiceId guest, Due due) {
    boolean waitsItsTurn =
        world.nodes().stream()
            .anyMatch(other ->
                other != due.node()
                    && other.facilities.of(Facilities.STORAGE).occurredWithin(TURN_MS));
    return world.demands.monitoring().graceMs(due.cause())
        + (restarts(guest, due.cause()) ? RESTART_MS : MIGRATION_MS)
        + (due.held() ? HELD_MS : 0)
        + (waitsItsTurn ? TURN_MS : 0);
  }

  private boolean helps(World world, ServiceId guest, Due due) {
    List<ServiceId> bundle = Placements.bundle(rules(world), guest);
    return due.node().facilities.evidentlyLacks(due.cause())
        && world.demands.enables(ImpairmentAction.MIGRATE, guest, due.cause().kind())
        && !due.node().facilities.reloads.occurredWithin(LOOK_EVERY_MS)
        && !Placements.mayBeWidespread(world, due.cause())
        && isUndisturbed(world)
        && !isLimitReached(world, due.node())
        && bundle.stream().allMatch(member -> canLeave(world, member, due))
        && world.nodes().stream()
            .anyMatch(target ->
                target != due.node()
                    && bundle.stream()
                        .allMatch(member -> accepts(world, target, member, due.cause())));
  }

  private static boolean isUndisturbed(World world) {
    return world.managerStatus().disarm() == null
        && world.nodes().stream().anyMatch(SimNode::isMaster)
        && world.nodes().stream()
            .filter(SimNode::on)
            .allMatch(node ->
                node.facilities.isSteady(Facilities.LAG_MS)
                    && world.managerStatus().node(node.name).isOperational());
  }

  private static boolean isLimitReached(World world, SimNode own) {
    return world.managerStatus().services().values().stream()
            .filter(record -> record.target() != null && !record.node().equals(own.name))
            .map(ServiceRecord::node)
            .distinct()
            .count()
        >= world.demands.monitoring().settings().number(ImpairmentOption.MAX_NODES);
  }

  private boolean canLeave(World world, ServiceId guest, Due due) {
    SimNode node = due.node();
    boolean mayWaitForOthers =
        restarts(guest, due.cause())
            && world.demands.order().rules().stream()
                .anyMatch(rule -> rule.resources().contains(guest));
    boolean canEnd =
        due.cause().equals(Facilities.STORAGE)
            ? (due.held() || !node.isStuck(guest))
                && !node.cannotRelease(guest)
                && restartedMs.getOrDefault(guest, lookedMs) >= due.sinceMs()
            : node.isStartable(guest) && !node.mayLackStorage();
    return canEnd
        && !node.isBackedUp(guest)
        && !mayWaitForOthers
        && world.services().get(guest) instanceof ServiceConfig config
        && config.requested() == RequestedState.STARTED
        && world.managerStatus().services().get(guest) instanceof ServiceRecord record
        && (record.state() == ServiceState.STARTED || record.target() != null)
        && world.nodes().stream().allMatch(any -> any.isStartable(guest) || any.hasObstacle(guest))
        && !world.demands.probes().containsKey(guest)
        && !failures.mayBackOff(world, guest)
        && visited.getOrDefault(guest, List.of()).size() <= NeverMovesInCircles.EVACUATIONS_MAX;
  }

  private boolean accepts(World world, SimNode target, ServiceId guest, Facility cause) {
    ManagerStatus status = world.managerStatus();
    boolean noSafer =
        cause.equals(Facilities.HARDWARE)
            && (target.facilities.mayBeImpaired(cause)
                || Impairments.quarantined(status).contains(target.name));
    return Placements.serves(world, status, guest, target)
        && !noSafer
        && rules(world).allows(guest, target.name)
        && rules(world).negative(guest).stream()
            .map(status.services()::get)
            .filter(Objects::nonNull)
            .noneMatch(
                other -> target.name.equals(other.node()) || target.name.equals(other.target()));
  }

  private CompiledRules rules(World world) {
    if (rules == null) {
      rules = Placements.rules(world);
    }
    return rules;
  }
}
