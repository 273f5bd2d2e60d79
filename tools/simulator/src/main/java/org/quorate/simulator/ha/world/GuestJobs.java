package org.quorate.simulator.ha.world;

import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The jobs that the node's API runs for the LRM. They survive an LRM crash, and end with the node.
 */
final class GuestJobs {
  /** How long a live migration's source waits for its target: {@code OutgoingState.PATIENCE}. */
  private static final long TARGET_PATIENCE_MS = 60_000;

  private static final long RETRY_MS = 1_000;

  /** How long an operation waits for the release of a container's volumes. */
  private static final long RELEASE_PATIENCE_MS = 30_000;

  private static final long RELEASE_POLL_MS = 100;

  private final SimNode node;
  private final World world;

  GuestJobs(SimNode node) {
    this.node = node;
    this.world = node.world;
  }

  /** Refused when the guest's configuration is not on this node. */
  void start(ServiceId guest, Witnesses.Cause cause, Consumer<Boolean> ended) {
    exclusively(
        guest,
        world.between(50, 400),
        ended,
        over -> afterRelease(guest, over, () -> launch(guest, cause, over)));
  }

  private void launch(ServiceId guest, Witnesses.Cause cause, Consumer<Boolean> over) {
    ServiceConfig config = node.tree.services().get(guest);
    if (isHeld(node, guest)) {
      over.accept(false);
    } else if (node.running.contains(guest)) {
      over.accept(true);
    } else if (config == null || !config.home().equals(node.name) || !node.isStartable(guest)) {
      world.tell(() -> guest + " cannot be started on " + node.name);
      over.accept(false);
    } else {
      node.opened(guest);
      world.witnesses.started(world, node, guest, cause);
      duringThisBoot(world.between(200, 1500), () -> over.accept(node.running.contains(guest)));
    }
  }

  /** Continues once the guest has no volumes left attached here; fails if that takes too long. */
  private void afterRelease(ServiceId guest, Consumer<Boolean> over, Runnable then) {
    afterRelease(guest, RELEASE_PATIENCE_MS, over, then);
  }

  private void afterRelease(ServiceId guest, long leftMs, Consumer<Boolean> over, Runnable then) {
    if (!node.attached.known().contains(guest)) {
      then.run();
    } else if (leftMs <= 0) {
      over.accept(false);
    } else {
      duringThisBoot(
          RELEASE_POLL_MS, () -> afterRelease(guest, leftMs - RELEASE_POLL_MS, over, then));
    }
  }

  /** Ends the guest's processes, and continues once it no longer writes. */
  private void afterEnd(ServiceId guest, Consumer<Boolean> over, Runnable then) {
    if (!node.end(guest) || node.held.hasQueuedWrites(guest)) {
      over.accept(false);
    } else if (world.brokenRules.stopsWithoutRelease()) {
      then.run();
    } else {
      afterRelease(guest, over, then);
    }
  }

  void stop(ServiceId guest, Consumer<Boolean> ended) {
    exclusively(
        guest,
        world.between(200, 3000),
        ended,
        over -> afterEnd(guest, over, () -> over.accept(true)));
  }

  /**
   * Copies the guest, stops it here, moves its configuration and runs it on the target. The target
   * must be in the same quorate membership, with its agent lock held and its watchdog armed;
   * otherwise nothing would reset it. A container is only stopped and moved: the target's LRM
   * starts it.
   */
  void move(ServiceId guest, @Nullable NodeName target, boolean live, Consumer<Boolean> ended) {
    if (target != null && leavesWithoutApi(guest, world.node(target))) {
      world.cluster.write(node, new Tree.Write.MoveConfig(guest, node.name, target, false), ended);
      return;
    }
    if (node.api.isPaused()) { // the LRM leaves no request in its queue
      world.schedule.after(RETRY_MS, () -> ended.accept(false));
      return;
    }
    exclusively(
        guest,
        world.between(1000, 8000),
        ended,
        over ->
            awaitTarget(
                guest, target, TARGET_PATIENCE_MS, () -> commit(guest, target, live, over)));
  }

  /** Stops the guest and moves its configuration, whatever the state of the target. */
  void moveManually(ServiceId guest, NodeName target) {
    Tree.Write move = new Tree.Write.MoveConfig(guest, node.name, target, false);
    exclusively(
        guest,
        0,
        _ -> {},
        over -> afterEnd(guest, over, () -> world.cluster.write(node, move, over)));
  }

  /** Starts a guest that HA does not control. */
  void startManually(ServiceId guest) {
    if (node.tree.isOutsideHa(guest)
        && node.tree.managerStatus().services().containsKey(guest)
        && world.brokenRules.announcesStarts()) {
      // As ha.manage.commands.HaGuestRules does.
      world.command(node.name, "re-add " + guest, () -> duringThisBoot(0, () -> launch(guest)));
    } else {
      launch(guest);
    }
  }

  private void launch(ServiceId guest) {
    exclusively(
        guest,
        0,
        _ -> {},
        over -> {
          if (node.hasOpenEpoch()
              && node.tree.isOutsideHa(guest)
              && node.tree.services().get(guest) instanceof ServiceConfig config
              && config.home().equals(node.name)
              && !node.activeGuests().contains(guest)
              && !isHeld(node, guest)
              && node.isStartable(guest)) {
            node.opened(guest);
          }
          over.accept(true);
        });
  }

  /** The API neither starts nor migrates a guest that has the record of a hold. */
  private static boolean isHeld(SimNode host, ServiceId guest) {
    return host.held.guests().contains(guest);
  }

  /** The LRM itself moves a stopped guest on which a paused API has no operation. */
  private boolean leavesWithoutApi(ServiceId guest, SimNode there) {
    return node.api.isPaused()
        && !node.busy.contains(guest)
        && !node.runs(guest)
        && !isHeld(node, guest)
        && !node.attached.guests().contains(guest)
        && there.hasDisksOf(guest);
  }

  /** The daemon asks again while a reachable target's LRM has not taken its lock and watchdog. */
  private void awaitTarget(ServiceId guest, @Nullable NodeName target, long leftMs, Runnable then) {
    if (target != null && leftMs > 0 && isReachable(target, guest) && !mayReceive(target, guest)) {
      duringThisBoot(RETRY_MS, () -> awaitTarget(guest, target, leftMs - RETRY_MS, then));
    } else {
      then.run();
    }
  }

  private void commit(
      ServiceId guest, @Nullable NodeName target, boolean live, Consumer<Boolean> over) {
    if (target == null
        || !isReachable(target, guest)
        || !mayReceive(target, guest)
        || !isMovable(guest, world.node(target))) {
      over.accept(false);
      return;
    }
    if (live && node.attached.isQueuing() && GuestType.VM.matches(guest)) {
      over.accept(false); // QEMU cannot drain its requests
      return;
    }
    if (GuestType.CONTAINER.matches(guest)
        || node.attached.isQueuing()
        || node.attached.guests().contains(guest)) {
      Tree.Write move = new Tree.Write.MoveConfig(guest, node.name, target, false);
      afterEnd(guest, over, () -> world.cluster.write(node, move, over));
      return;
    }
    Optional<Lives.Life> life = world.lives.on(guest, node.name);
    if (!node.end(guest) && !world.brokenRules.movesWhatStillRuns()) {
      over.accept(false);
      return;
    }
    world.cluster.write(
        node,
        new Tree.Write.MoveConfig(guest, node.name, target, false),
        moved -> {
          SimNode there = world.node(target);
          if (moved && live && there.on() && there.isMemberWith(node) && awaits(there, guest)) {
            life.ifPresent(goesOn -> there.arrived(guest, goesOn));
          }
          over.accept(moved);
        });
  }

  /** A source that stalled after the move may find that the target has given up waiting. */
  private boolean awaits(SimNode there, ServiceId guest) {
    ServiceConfig config = world.services().get(guest);
    return config != null
        && config.home().equals(there.name)
        && !there.runs(guest)
        && !isHeld(there, guest)
        && isProtected(there.name, guest);
  }

  /** A running guest needs its disks on the target immediately; local disks are not copied. */
  private boolean isMovable(ServiceId guest, SimNode there) {
    return !there.refusesMigrations()
        && !isHeld(node, guest)
        && !isHeld(there, guest)
        && there.hasDisksOf(guest)
        && !(node.running.contains(guest) && there.hasObstacle(guest));
  }

  private boolean isReachable(NodeName target, ServiceId guest) {
    SimNode there = world.node(target);
    ServiceConfig config = node.tree.services().get(guest);
    return there.on()
        && node.quorate()
        && there.isMemberWith(node)
        && !there.api.isPaused()
        && config != null
        && config.home().equals(node.name);
  }

  private boolean mayReceive(NodeName target, ServiceId guest) {
    return GuestType.CONTAINER.matches(guest) || isProtected(target, guest);
  }

  private boolean isProtected(NodeName target, ServiceId guest) {
    SimNode there = world.node(target);
    Tree.Lock lock = node.tree.locks().get(LockName.agent(target));
    return lock != null
        && lock.holder().equals(target)
        && (there.profile() == Profile.COMPATIBLE
            || there.watchdog.armedBy(Watchdog.Client.LRM) && there.guarded.contains(guest));
  }

  /** One job of a guest at a time; a second one is refused. */
  private void exclusively(
      ServiceId guest, long delayMs, Consumer<Boolean> ended, Consumer<Consumer<Boolean>> work) {
    if (!node.busy.add(guest)) {
      world.schedule.after(1, () -> ended.accept(false));
      return;
    }
    Consumer<Boolean> over =
        ok -> {
          node.busy.remove(guest);
          ended.accept(ok);
        };
    long crashes = node.api.crashes();
    duringThisBoot(
        delayMs,
        () -> {
          if (node.api.crashes() == crashes) {
            work.accept(over);
          } else {
            over.accept(false);
          }
        });
  }

  private void duringThisBoot(long delayMs, Runnable what) {
    long boot = node.boots();
    world.schedule.after(
        delayMs,
        () -> {
          if (!node.on() || node.boots() != boot) {
            return;
          }
          if (node.api.isPaused()) {
            duringThisBoot(RETRY_MS, what);
          } else {
            what.run();
          }
        });
  }
}
