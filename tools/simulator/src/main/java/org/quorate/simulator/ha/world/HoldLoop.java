package org.quorate.simulator.ha.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.quorate.containment.hold.DiskEvidence;
import org.quorate.ha.hold.HoldDeadlines;
import org.quorate.ha.hold.HoldWait;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.ServiceId;

/**
 * Holds guests, and resumes or discards them, modelled on {@code ha.hold.driver.GuestHolds} and
 * {@code ha.daemon.HoldRounds}. The disks give no evidence, so only the stamp protects them, but
 * their check waits for the storage.
 */
final class HoldLoop {
  private static final long BUSY_MS = 100;
  private static final long IDLE_MS = 1_000;

  /** As {@code GuestHolds.DISCARD_MAX_MS}. */
  private static final long DISCARD_MAX_MS = 20_000;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final HeldGuests held;
  private final Runnable holdEnded;

  /** The guests that are killed; removed with their records, like those of the next two. */
  private final Set<ServiceId> stopped = new HashSet<>();

  /** When it was decided that a guest's queued writes must never be sent. */
  private final Map<ServiceId, Long> discardedMs = new HashMap<>();

  /** The guests that were released under the current lease. */
  private final Set<ServiceId> released = new HashSet<>();

  /** What each guest waits for under the current lease. */
  private final Map<ServiceId, HoldWait> waits = new HashMap<>();

  /** When each guest's drain last made progress, from the end of the lease. */
  private final Map<ServiceId, Long> progressMs = new HashMap<>();

  /** Changed by each hold, barrier and loss of quorum. */
  private Disturbances past = Disturbances.NONE;

  /** Whether the node lacked quorum when it was last seen. */
  private boolean inquorate;

  /** Whether {@link #maintain} is scheduled, which it is while any guest has a record. */
  private boolean maintaining;

  /** Whether the facts for a decision are being read. */
  private boolean deciding;

  /** Set once, when the node shuts down. */
  private boolean shuttingDown;

  HoldLoop(HaProcess process, Runnable holdEnded) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.held = self.held;
    this.holdEnded = holdEnded;
  }

  /** Continues the recorded holds, also those of an earlier daemon. */
  void start() {
    if (!maintaining && !held.guests().isEmpty()) {
      maintaining = true;
      process.later(process.quorate() ? BUSY_MS : IDLE_MS, this::maintain);
    }
  }

  /** The guests that the LRM leaves alone. */
  Set<ServiceId> guests() {
    if (shuttingDown || held.guests().isEmpty()) {
      return Set.of();
    }
    Set<ServiceId> guests = new TreeSet<>(held.guests());
    guests.removeIf(guest ->
        waits.get(guest) instanceof HoldWait wait
            && !stopped.contains(guest)
            && world.brokenRules.holdIsOverdue(wait.isOverdue(self.clock.monotonicMs())));
    return guests;
  }

  /** As {@code ha.daemon.DisturbanceWatch}; call also for each change of the membership. */
  Disturbances disturbances() {
    long nowMs = self.clock.monotonicMs();
    boolean awaitsLease =
        held.guests().stream().anyMatch(guest -> isUndecided(guest) && !waits.containsKey(guest));
    if (inquorate || !self.quorate() || awaitsLease) {
      past = past.at(nowMs);
    }
    if (held.barriers.isPresent()) {
      past = past.barrierAt(nowMs);
    }
    inquorate = !self.quorate();
    return world.brokenRules.disturbances(past);
  }

  /** An LRM round has ended, or a guest's configuration has changed. */
  void wake() {
    decide();
    if (self.watchdog.lease().isPresent()
        && self.isResponsive()
        && !self.filesFail()
        && world.cluster.access(self) == Cluster.Access.ANSWERED) {
      stamp();
    }
  }

  private void stamp() {
    held.stamps.keySet().retainAll(held.guests());
    if (!self.seesForeigners()) {
      self.tree
          .services()
          .forEach((guest, config) -> {
            if (config.home().equals(self.name) && !held.guests().contains(guest)) {
              world.cluster.stamp(self, guest).ifPresent(stamp -> held.stamps.put(guest, stamp));
            }
          });
    }
  }

  /**
   * Takes the next step for each guest at the end of the lease.
   *
   * @return whether none can write, and none is about to start
   */
  boolean holdAll(HoldDeadlines usual, long overdueMs) {
    released.clear();
    waits.clear();
    for (ServiceId guest : self.running) {
      if (!shuttingDown
          && self.guarded.contains(guest)
          && held.stamps.containsKey(guest)
          && world.brokenRules.holdsGuests()) {
        held.begin(guest);
      }
    }
    start();
    Set<ServiceId> spared = new HashSet<>();
    boolean complete = true;
    for (ServiceId guest : held.guests()) {
      advance(guest);
      HoldDeadlines deadlines = deadlines(guest, usual, overdueMs);
      if (world.brokenRules.holdIsProven(held.isProven(guest), held.isSuspended(guest))) {
        spared.add(guest);
      } else if (overdueMs >= deadlines.killMs()) {
        stopped.add(guest);
      } else if (!stopped.contains(guest)) {
        spared.add(guest);
        complete = false;
        if (overdueMs >= deadlines.blockMs()) {
          held.block(guest, usual.killMs() - overdueMs);
        }
      }
    }
    return self.stopGuestsExcept(spared) && complete;
  }

  private HoldDeadlines deadlines(ServiceId guest, HoldDeadlines usual, long overdueMs) {
    HoldDeadlines own = usual.afterProgress(progressMs.getOrDefault(guest, 0L));
    if (overdueMs < own.blockMs() && world.brokenRules.drainMakesProgress(held.isDraining(guest))) {
      progressMs.put(guest, overdueMs);
    }
    return own;
  }

  /** Decides that no held guest resumes. */
  void discardAll(String reason) {
    held.guests().forEach(guest -> discard(guest, reason));
  }

  void shutDown() {
    shuttingDown = true;
    discardAll("its node shuts down");
    held.guests().forEach(self::giveUp);
  }

  private void discard(ServiceId guest, String reason) {
    stopped.add(guest);
    if (discardedMs.putIfAbsent(guest, self.nowMs()) == null) {
      world.tell(() -> self.name + " discards " + guest + ": " + reason);
    }
  }

  private void advance(ServiceId guest) {
    if (!self.running.contains(guest)) {
      stopped.add(guest);
    }
    if (stopped.contains(guest) || released.contains(guest)) {
      return;
    }
    if (held.isSuspended(guest)) {
      held.drain(guest);
    } else {
      held.suspend(guest);
    }
  }

  private void maintain() {
    for (ServiceId guest : List.copyOf(held.guests())) {
      advance(guest);
      if (stopped.contains(guest)
          ? kill(guest) && self.watchdog.mayStart()
          : released.contains(guest)) {
        held.end(guest);
        stopped.remove(guest);
        discardedMs.remove(guest);
        released.remove(guest);
        waits.remove(guest);
        progressMs.remove(guest);
        holdEnded.run();
      }
    }
    decide();
    maintaining = false;
    start();
  }

  /** Returns whether the guest is proven to have ended. */
  private boolean kill(ServiceId guest) {
    self.giveUp(guest);
    long waitedMs = self.nowMs() - discardedMs.getOrDefault(guest, self.nowMs());
    if (held.hasQueuedWrites(guest) && waitedMs >= DISCARD_MAX_MS) {
      self.watchdog.resetHost("writes of " + guest + " are still queued");
    }
    return !self.activeGuests().contains(guest);
  }

  private boolean isUndecided(ServiceId guest) {
    return held.guests().contains(guest)
        && !discardedMs.containsKey(guest)
        && !released.contains(guest);
  }

  /** Reads the lease, the status and the stamps in this order, each in a step of its own. */
  private void decide() {
    if (deciding || held.guests().isEmpty() || !process.quorate()) {
      return;
    }
    List<ServiceId> guests = held.guests().stream().filter(this::isUndecided).toList();
    if (guests.isEmpty()) {
      return;
    }
    deciding = true;
    OptionalLong lease = self.watchdog.lease();
    BooleanSupplier fresh =
        () ->
            world.brokenRules.leasedForResume(
                self.watchdog.mayStart() && self.watchdog.lease().equals(lease));
    boolean leased = fresh.getAsBoolean();
    read(() -> {
      ManagerStatus status = self.tree.managerStatus();
      read(() -> {
        if (self.hasOpenEpoch()) {
          for (ServiceId guest : guests) {
            ResumeRule.Facts facts = facts(guest, leased, status);
            process.later(0, () -> apply(guest, facts, lease, fresh));
          }
        }
        process.later(0, () -> deciding = false);
      });
    });
  }

  private void read(Runnable then) {
    process.read(then, () -> deciding = false);
  }

  private ResumeRule.Facts facts(ServiceId guest, boolean leased, ManagerStatus status) {
    return world.brokenRules.resumeFacts(
        new ResumeRule.Facts(
            leased,
            world.cluster.isComplete(self),
            Optional.ofNullable(held.stamps.get(guest)),
            world.cluster.stamp(self, guest),
            Optional.ofNullable(status.services().get(guest)).map(ServiceRecord::state)));
  }

  private void apply(
      ServiceId guest, ResumeRule.Facts facts, OptionalLong lease, BooleanSupplier fresh) {
    if (!isUndecided(guest)) {
      return;
    }
    var unused = disturbances();
    long nowMs = self.clock.monotonicMs();
    waits.compute(
        guest,
        (_, before) ->
            lease.isEmpty()
                ? null
                : HoldWait.after(before, lease.getAsLong(), facts.obstacle(), nowMs));
    boolean blocks = held.awaitsDisks(guest) && !stopped.contains(guest);
    switch (ResumeRule.decide(facts, blocks ? Optional.empty() : Optional.of(DiskEvidence.NONE))) {
      case ResumeRule.Wait _, ResumeRule.CheckDisks _ -> {}
      case ResumeRule.Discard(String reason) -> discard(guest, reason);
      case ResumeRule.Stop _ -> throw new IllegalStateException("no second cluster is simulated");
      case ResumeRule.Resume _ -> {
        if (fresh.getAsBoolean()) {
          held.release(guest);
          released.add(guest);
          progressMs.remove(guest);
          past = past.at(nowMs);
        }
      }
    }
  }
}
