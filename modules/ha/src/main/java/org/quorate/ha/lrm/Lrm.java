package org.quorate.ha.lrm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.AnswerNeeded;
import org.quorate.ha.Answers;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;

/**
 * The local resource manager of one node. It works only while it holds its agent lock, which it
 * refreshes each round before its watchdog; one that cannot refresh stops feeding the watchdog, so
 * that the node is reset before another node may take the lock.
 *
 * <p>States and every legal change between them ({@code TransitionsTest} reads this table).
 * <em>Fence request</em>: the master fences this node. <em>Work</em>: services that are active or
 * frozen here, or that it has not acknowledged; it is expected when a lost node has some, or the
 * master lists this node as unresponsive.
 *
 * <pre>
 * | from                | to                  | trigger                                              |
 * | wait_for_agent_lock | active              | quorate, work here or expected, lock taken           |
 * | lost_agent_lock     | active              | no fence request, quorate, lock taken                |
 * | active              | lost_agent_lock     | fence request, or lock not kept                      |
 * | active              | maintenance         | mode maintenance                                     |
 * | active              | wait_for_agent_lock | no service here for 61 rounds, or disarmed; released |
 * | maintenance         | lost_agent_lock     | fence request, or lock not kept or not taken again   |
 * | maintenance         | active              | mode maintenance is over or postponed, lock taken    |
 * | maintenance         | wait_for_agent_lock | disarmed, nothing active; lock released              |
 * </pre>
 *
 * <p>A guest is started only in state active, hence with the lock just refreshed under quorum, and
 * only when its configuration is on this node.
 */
public final class Lrm {
  /** Rounds without any service after which the lock is released. */
  public static final int IDLE_ROUNDS_MAX = 60;

  /** How long a restarting LRM waits for a lost lock before it exits anyway. */
  static final long RESTART_WITHOUT_LOCK_MAX_MS = 90_000;

  private final LrmReading reading;
  private final Answers answers;

  /** The commands of this round, in order; a new list for each call. */
  private final List<LrmCommand> commands = new ArrayList<>();

  private final Jobs jobs;

  /** Changed only by {@code become}. */
  private LrmState state;

  /**
   * The published mode, which determines how this node's services are handled; follows the master's
   * status or a shutdown request.
   */
  private LrmMode mode;

  /** Whether this LRM relies on the watchdog; true from acquiring its lock until releasing it. */
  private boolean watchdogOpen;

  /** Whether this process has written its status once; no job starts before that. */
  private boolean statusWritten;

  /** The master's status as last read; kept while it cannot be read. */
  private ManagerStatus seen;

  /** When {@link #state} last changed. */
  private long stateSinceMs;

  /**
   * Consecutive rounds without a local service; reset when there is one or the lock is released.
   */
  private int idleRounds;

  /** The pending shutdown request; null = none, or a restart that is postponed. */
  private @Nullable ShutdownRequest shutdown;

  /**
   * Whether this round released all services because the node is powering off; published in its
   * status.
   */
  private boolean switchedOff;

  private Lrm(LrmMemory memory, LrmReading reading, Answers answers) {
    this.reading = reading;
    this.answers = answers;
    this.jobs = new Jobs(memory, reading, answers, commands);
    this.state = memory.state();
    this.mode = memory.mode();
    this.watchdogOpen = memory.watchdogOpen();
    this.statusWritten = memory.statusWritten();
    this.seen = memory.seen();
    this.stateSinceMs = memory.stateSinceMs();
    this.idleRounds = memory.idleRounds();
    this.shutdown = memory.shutdown();
  }

  /** One round; see {@link Step} for how questions are answered. */
  public static Step<LrmMemory, LrmCommand> step(
      LrmMemory memory, LrmReading reading, Answers answers) {
    try {
      return new Lrm(memory, reading, answers).round();
    } catch (AnswerNeeded unanswered) {
      return new Step.Ask<>(unanswered.question());
    }
  }

  /**
   * Handles a shutdown request: the mode immediately announces how the node's services will be
   * handled.
   */
  public static Step.Done<LrmMemory, LrmCommand> announceShutdown(
      LrmMemory memory, LrmReading reading) {
    Lrm lrm = new Lrm(memory, reading, Answers.none());
    lrm.hearShutdown();
    return lrm.done();
  }

  private Step.Done<LrmMemory, LrmCommand> round() {
    hearShutdown();
    if (reading.managerStatus() != null && mustArmFirst()) {
      mode = shutdown == null ? LrmMode.RESTART : mode;
    }
    if (!statusWritten && !writeStatus()) {
      if (shutdown != null) {
        exit();
      }
      return done();
    }
    refresh();
    jobs.takeFinished(seen);
    changeState();
    work();
    return done();
  }

  private Step.Done<LrmMemory, LrmCommand> done() {
    return new Step.Done<>(
        new LrmMemory(
            state,
            mode,
            watchdogOpen,
            statusWritten,
            seen,
            stateSinceMs,
            idleRounds,
            jobs.queue,
            jobs.passedOver,
            jobs.running,
            jobs.results(),
            jobs.startTries,
            shutdown,
            jobs.shutdownErrors),
        commands);
  }

  private void hearShutdown() {
    ShutdownRequest asked = reading.shutdown();
    if (asked != null && !asked.nodeGoesDown() && postponesRestart()) {
      shutdown = null;
      report(
          HaEvent.problem(
              "restart_postponed", "until", awaitsDisarming() ? "disarmed" : "unfrozen"));
    } else if (asked != null && shutdown == null) {
      shutdown = asked;
      prepareShutdown(asked);
    } else if (asked != null && asked.noTakeover() && !hasNoTakeover()) {
      shutdown = asked; // the mode stays: leaving maintenance would bring guests back here
      jobs.forgetQueue();
    }
  }

  private boolean hasNoTakeover() {
    return shutdown != null && shutdown.noTakeover();
  }

  /** Loads the master's status; returns false if it is unreadable. */
  private boolean refresh() {
    ManagerStatus status = reading.managerStatus();
    if (status == null) {
      report(HaEvent.problem("manager_status_unreadable", "reason", "cfs_not_mounted"));
      return false;
    }
    seen = status;
    if (shutdown == null) {
      if (seen.maintenanceRequests().contains(reading.self()) && !postponesMaintenance()) {
        mode = LrmMode.MAINTENANCE;
      } else if (seen.disarm() != null) {
        mode = LrmMode.DISARM;
      } else {
        mode = mustArmFirst() ? LrmMode.RESTART : LrmMode.ACTIVE;
      }
    }
    return true;
  }

  /** Whether services are frozen here while no watchdog would reset this node if it were lost. */
  private boolean mustArmFirst() {
    return state == LrmState.WAIT_FOR_AGENT_LOCK && guests().anyFrozen();
  }

  /**
   * Whether the master may be unfreezing a running guest, at the request of this process or of one
   * that was killed. The freeze that was read is then no permission to close the watchdog.
   */
  private boolean awaitsUnfreezing() {
    boolean asked = watchdogOpen ? mode == LrmMode.ACTIVE : inheritedLock();
    return asked && guests().mayRunFrozen();
  }

  private boolean postponesRestart() {
    return awaitsDisarming() || shutdown == null && awaitsUnfreezing();
  }

  /** The master freezes nothing for a restart while it disarms HA, so the disarming comes first. */
  private boolean awaitsDisarming() {
    ManagerStatus status = newestStatus();
    boolean leased =
        state == LrmState.ACTIVE
            || state == LrmState.MAINTENANCE && hasGuestsLeft()
            || inheritedLock();
    return reading.armsFirst()
        && status.disarm() != null
        && leased
        && (runsGuests() || watchdogOpen && status.active(reading.self()) > 0);
  }

  /**
   * In mode maintenance, frozen guests would be neither unfrozen nor evacuated, and a disarming
   * that ignores the guests would wait for them to leave. The master keeps the node in maintenance
   * meanwhile, because of the request.
   */
  private boolean postponesMaintenance() {
    Disarm disarm = seen.disarm();
    return disarm == null
        ? guests().anyFrozen()
        : disarm.mode() == Disarm.Mode.IGNORE && hasGuestsLeft();
  }

  /**
   * Whether services need the lease of this node although it is in maintenance. In scenarios the
   * LRM waits for them to leave, as Proxmox VE's does.
   */
  private boolean hasGuestsLeft() {
    return reading.armsFirst() && newestStatus().active(reading.self()) > 0;
  }

  private boolean inheritedLock() {
    return reading.leftLock() && reading.quorate();
  }

  /** Includes a guest that the master expects elsewhere; an expired lease would stop it too. */
  private boolean runsGuests() {
    return !reading.runningGuests().isEmpty();
  }

  private OwnGuests guests() {
    return new OwnGuests(reading, newestStatus());
  }

  private ManagerStatus newestStatus() {
    return reading.managerStatus() == null ? seen : reading.managerStatus();
  }

  private boolean fenceRequested() {
    return seen.fenced(reading.self()) > 0 || seen.node(reading.self()) == NodeState.FENCE;
  }

  private long active() {
    return seen.active(reading.self());
  }

  private void changeState() {
    switch (state) {
      case WAIT_FOR_AGENT_LOCK -> {
        boolean needed =
            active() > 0
                || mustArmFirst()
                || guests().runsUnfrozen()
                || mayRecoverSoon()
                || mustReportBack()
                || !unacknowledged().isEmpty();
        boolean disarmed =
            mode == LrmMode.DISARM
                || reading.armsFirst() && shutdown != null && seen.disarm() != null;
        boolean wanted =
            !fenceRequested() && (holdsGuests() || (disarmed ? mustFinishDisarming() : needed));
        if (wanted && reading.quorate() && takeLock()) {
          become(LrmState.ACTIVE);
        }
      }
      case LOST_AGENT_LOCK -> {
        if (!fenceRequested() && reading.quorate() && takeLock()) {
          become(LrmState.ACTIVE);
        }
      }
      case ACTIVE -> changeFromActive();
      case MAINTENANCE -> changeFromMaintenance();
    }
  }

  /** Whether a killed process has left a lease that would expire and stop the guests. */
  private boolean mustFinishDisarming() {
    return shutdown == null && reading.leftLock() && runsGuests();
  }

  private void changeFromActive() {
    if (fenceRequested()) {
      report(HaEvent.problem("fence_requested_while_active"));
      become(LrmState.LOST_AGENT_LOCK);
    } else if (!takeLock()) {
      become(LrmState.LOST_AGENT_LOCK);
    } else if (mode == LrmMode.MAINTENANCE) {
      become(LrmState.MAINTENANCE);
    } else if (mode == LrmMode.DISARM && noWorkLeft() && mayLetGo()) {
      letGo(false);
    } else if (!hasServices() && noWorkLeft()) {
      if (++idleRounds > IDLE_ROUNDS_MAX) {
        report(HaEvent.of("going_idle", "rounds", IDLE_ROUNDS_MAX));
        idleRounds = 0;
        releaseLock();
        become(LrmState.WAIT_FOR_AGENT_LOCK);
      }
    } else {
      idleRounds = 0;
    }
  }

  private void changeFromMaintenance() {
    if (fenceRequested()) {
      report(HaEvent.problem("fence_requested_in_maintenance"));
      become(LrmState.LOST_AGENT_LOCK);
    } else if (mode == LrmMode.DISARM && active() == 0 && noWorkLeft() && mayEndLease()) {
      letGo(true);
    } else if (reading.armsFirst() && mode == LrmMode.ACTIVE
        || mode == LrmMode.DISARM && hasGuestsLeft()) {
      // Guests may have returned before this round.
      become(takeLock() ? LrmState.ACTIVE : LrmState.LOST_AGENT_LOCK);
    } else if (active() > 0 || !noWorkLeft() || needsLockWhenEvacuated()) {
      if (!takeLock()) {
        become(LrmState.LOST_AGENT_LOCK);
      }
    } else if (mode != LrmMode.MAINTENANCE) {
      become(takeLock() ? LrmState.ACTIVE : LrmState.LOST_AGENT_LOCK);
    }
  }

  /**
   * Whether lock and watchdog may be released. Not while the master defers disarming, and not
   * before this node has published that it is unguarded: if HA were re-armed while it is offline,
   * other nodes would recover guests that still run here without a watchdog. In scenarios the LRM
   * releases immediately, as Proxmox VE's does.
   */
  private boolean mayLetGo() {
    Disarm disarm = seen.disarm();
    boolean deferred =
        seen.services().values().stream().anyMatch(service -> service.state().isUnderWay());
    boolean frozen = disarm == null || disarm.mode() != Disarm.Mode.FREEZE || active() == 0;
    return !reading.armsFirst() || reading.toldUnguarded() && !deferred && frozen;
  }

  /**
   * Whether services may run here without lock and watchdog. Published as soon as disarming is
   * requested, and cleared when this node has both again or runs nothing. An evacuated node in
   * maintenance has neither, and a guest may be migrated to it manually.
   */
  private boolean isUnguarded() {
    ManagerStatus now = newestStatus();
    boolean still =
        reading.toldUnguarded() && (now.active(reading.self()) > 0 || guests().runsUnfrozen());
    return reading.armsFirst()
        && (mode == LrmMode.DISARM
            || leavesGuestsInMaintenance()
            || !watchdogOpen && (now.disarm() != null || still));
  }

  /** The master freezes no guest that runs although its service is stopped or in state error. */
  private boolean leavesGuestsInMaintenance() {
    return state == LrmState.MAINTENANCE
        && shutdown != null
        && !shutdown.nodeGoesDown()
        && active() == 0
        && guests().runsUnfrozen();
  }

  /**
   * The other nodes count on the lease for every guest that is not frozen, also for one in state
   * error, until they can read that this node is unguarded.
   */
  private boolean mayEndLease() {
    return !guests().runsUnfrozen() || reading.toldUnguarded();
  }

  /** Releases lock and watchdog until HA is re-armed. */
  private void letGo(boolean inMaintenance) {
    report(HaEvent.of("disarm_lrm_released", "maintenance", inMaintenance));
    releaseLock();
    become(LrmState.WAIT_FOR_AGENT_LOCK);
  }

  /** Starts queued jobs; returns true if none is queued or running, and no guest is held. */
  private boolean noWorkLeft() {
    jobs.run(seen);
    return jobs.noneLeft() && !holdsGuests();
  }

  private boolean holdsGuests() {
    return !reading.held().isEmpty();
  }

  /**
   * Whether a lost node's services are about to fail over; an LRM that already holds its lock can
   * start them immediately.
   */
  private boolean mayRecoverSoon() {
    return reading.armsFirst()
        && seen.nodes().entrySet().stream()
            .filter(node ->
                !node.getValue().isOperational() || reading.missing().contains(node.getKey()))
            .anyMatch(node -> seen.active(node.getKey()) > 0);
  }

  /** The master gives this node no guests until it sees the lock refreshed. */
  private boolean mustReportBack() {
    return seen.unresponsive().contains(reading.self());
  }

  private boolean needsLockWhenEvacuated() {
    return mustReportBack()
        || !mayEndLease()
        || newestStatus().disarm() == null && guests().runsUnfrozen();
  }

  private boolean hasServices() {
    return !seen.servicesOn(reading.self()).isEmpty();
  }

  private void work() {
    if (hasNoTakeover() && state != LrmState.WAIT_FOR_AGENT_LOCK) {
      stopGuestsAndExit();
      return;
    }
    switch (state) {
      case WAIT_FOR_AGENT_LOCK -> {
        giveBackLeftLock();
        if (shutdown != null) {
          exit();
        } else {
          writeStatus();
        }
      }
      case ACTIVE -> workActive();
      case LOST_AGENT_LOCK -> workWithoutLock();
      case MAINTENANCE -> workInMaintenance();
    }
  }

  /**
   * Releases a stale agent lock. A node that was lost with its lock and has no services left would
   * otherwise keep it forever, and appear to be a danger to guests. This precedes the status write,
   * which may say that guests run here without a lock.
   */
  private void giveBackLeftLock() {
    boolean idle =
        inheritedLock()
            && reading.fresh()
            && reading.managerStatus() != null
            && reading.services() != null
            && !runsGuests()
            && active() == 0
            && !fenceRequested()
            && jobs.noneLeft();
    if (idle) {
      report(HaEvent.of("left_lock_released", "lock", LockName.agent(reading.self()).directory()));
      commands.add(new LrmCommand.ReleaseAgentLock());
    }
  }

  private void workActive() {
    if (refresh()) {
      if (shutdown != null) {
        workTowardsShutdown();
      } else if (!reading.fresh()) {
        report(HaEvent.problem("cluster_state_stale_round_skipped"));
      } else {
        jobs.queueAndRun(seen);
      }
    }
    writeStatus();
  }

  private void workTowardsShutdown() {
    if (reading.armsFirst() && mode == LrmMode.MAINTENANCE) {
      return; // the lock was acquired in this round; the next round continues in maintenance
    }
    if (reading.armsFirst() && shutdown != null && shutdown.nodeGoesDown()) {
      jobs.queueStopsOfRunning(); // a migration may have brought a guest since the shutdown began
    }
    var held =
        jobs.withhold(
            pendingSync()
                .filter(_ -> mode == LrmMode.SHUTDOWN)
                .map(ShutdownRequest::stoppedLast)
                .orElse(Set.of()));
    boolean done = noWorkLeft();
    jobs.requeue(held);
    if (mode == LrmMode.RESTART) {
      if (active() == 0
          && done
          && !guests().runsWithoutOrder()) { // the master has frozen everything
        releaseLock();
        exit();
      }
    } else if (done && !awaitsFinalSync()) {
      if (jobs.shutdownErrors == 0) {
        releaseLock();
        switchedOff =
            shutdown != null
                && shutdown.kind() == ShutdownRequest.Kind.POWER_OFF_NODE
                && reading.armsFirst()
                && !runsGuests();
      }
      exit();
    }
  }

  /**
   * Requests the sync if it is pending. A free lock would let the master recover active services
   * meanwhile.
   */
  private boolean awaitsFinalSync() {
    boolean waits = pendingSync().isPresent();
    if (waits) {
      commands.add(new LrmCommand.SyncReplicas());
    }
    return waits;
  }

  private Optional<ShutdownRequest> pendingSync() {
    return Optional.ofNullable(reading.shutdown())
        .filter(request -> request.syncPending() && active() > 0);
  }

  /** Without its lock, or after a failed stop, the LRM leaves the watchdog armed. */
  private void stopGuestsAndExit() {
    boolean locked = state != LrmState.LOST_AGENT_LOCK;
    jobs.queueStopsOfRunning();
    if (noWorkLeft() && (!locked || (reading.fresh() && !awaitsFinalSync()))) {
      if (locked && jobs.shutdownErrors == 0) {
        releaseLock();
      }
      exit();
    }
    if (locked) {
      writeStatus();
    }
  }

  private void workWithoutLock() {
    if (shutdown == null) {
      return; // and the watchdog is no longer fed, which fences this node
    }
    // The status may be outdated, so the master may recover any guest that still runs here.
    boolean guardsGuests = watchdogOpen && (guests().mayRunFrozen() || guests().runsUnfrozen());
    if (active() == 0 && !guardsGuests) {
      closeWatchdog();
      exit();
      return;
    }
    report(HaEvent.problem("shutdown_without_agent_lock", "count", active()));
    if (mode == LrmMode.RESTART && reading.nowMs() - stateSinceMs > RESTART_WITHOUT_LOCK_MAX_MS) {
      report(HaEvent.problem("restart_without_agent_lock_giveup"));
      exit();
    }
  }

  private void workInMaintenance() {
    boolean leave = false;
    if (refresh()) {
      // The daemon of a node that goes down keeps the lease for the guests that remain.
      boolean free =
          shutdown == null ? !needsLockWhenEvacuated() : shutdown.nodeGoesDown() || mayEndLease();
      if (active() == 0 && noWorkLeft() && free) {
        leave = shutdown != null;
        releaseLock();
      }
      if (!leave) {
        jobs.queueAndRun(seen);
      }
    }
    writeStatus();
    if (leave) {
      exit();
    }
  }

  private void prepareShutdown(ShutdownRequest request) {
    if (request.nodeGoesDown()) {
      report(HaEvent.of("shutdown_requested", "policy", request.policy().text()));
      if (request.noTakeover()) {
        jobs.forgetQueue();
      } else if (request.policy() != ShutdownRequest.Policy.MIGRATE) {
        jobs.queueStopsOfAll(seen);
      }
    }
    // The master freezes only for mode restart, and guests may be unable to leave.
    boolean freezes = !request.nodeGoesDown() && mode == LrmMode.MAINTENANCE && hasGuestsLeft();
    LrmMode before = freezes ? LrmMode.ACTIVE : mode;
    mode = ShutdownPlan.mode(before, request);
    report(ShutdownPlan.event(before, mode, request.kind()));
    if (!writeStatus()) {
      // Proxmox VE's recorded events give this reason whatever the cause.
      report(HaEvent.problem("lrm_status_unwritable_on_shutdown", "reason", "not_quorate"));
    }
  }

  private boolean takeLock() {
    LockName own = LockName.agent(reading.self());
    LockAnswer answer = reading.quorate() ? answers.lock(own, Set.of()) : LockAnswer.REFUSED;
    if (answer == LockAnswer.TAKEN) {
      report(HaEvent.of("lock_acquired", "lock", own.directory()));
    }
    if (answer.held()) {
      commands.add(watchdogOpen ? new LrmCommand.FeedWatchdog() : new LrmCommand.OpenWatchdog());
      watchdogOpen = true;
    }
    return answer.held();
  }

  /**
   * Closes the watchdog first: in between, the lock still keeps other nodes from starting this
   * node's guests.
   */
  private void releaseLock() {
    if (watchdogOpen) {
      closeWatchdog();
      commands.add(new LrmCommand.ReleaseAgentLock());
    }
  }

  private void closeWatchdog() {
    if (watchdogOpen) {
      commands.add(new LrmCommand.CloseWatchdog());
      watchdogOpen = false;
    }
  }

  private void become(LrmState next) {
    report(HaEvent.of("daemon_state", "from", state.text(), "to", next.text()));
    state = next;
    stateSinceMs = reading.nowMs();
  }

  /** Writes this node's status for the master; returns false if it cannot be written. */
  private boolean writeStatus() {
    if (reading.managerStatus() == null) {
      report(HaEvent.problem("lrm_status_unwritable", "reason", "cfs_not_mounted"));
      return false;
    }
    if (!reading.quorate()) {
      return false;
    }
    LrmStatus status =
        new LrmStatus(
            state,
            mode,
            reading.wallSeconds(),
            jobs.results(),
            reading.rechecks() ? LrmStatus.RECHECKING : Map.of());
    commands.add(
        new LrmCommand.WriteLrmStatus(
            status
                .unguardedIf(isUnguarded())
                .switchedOffIf(switchedOff)
                .guarding(hasLease() ? unacknowledged() : List.of())));
    statusWritten = true;
    return true;
  }

  private boolean hasLease() {
    return watchdogOpen && (state == LrmState.ACTIVE || state == LrmState.MAINTENANCE);
  }

  /** Only after a complete reading are the guests on the list that a lost lease stops. */
  private List<String> unacknowledged() {
    return reading.fresh() && reading.services() != null && reading.managerStatus() != null
        ? guests().unacknowledged(jobs.results().keySet())
        : List.of();
  }

  private void exit() {
    commands.add(new LrmCommand.Exit());
  }

  private void report(HaEvent event) {
    commands.add(new LrmCommand.Report(event));
  }
}
