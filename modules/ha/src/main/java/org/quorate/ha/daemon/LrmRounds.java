package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Answers;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.Question;
import org.quorate.ha.Step;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.ha.guestcalls.GuestJobs;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.lrm.FinishedJob;
import org.quorate.ha.lrm.Lrm;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.profile.ProfileSettings;
import org.quorate.ha.readiness.Readiness;
import org.quorate.ha.round.GuardedGuests;
import org.quorate.ha.round.StartBurst;
import org.quorate.ha.round.StatusRewriting;
import org.quorate.ha.status.JobResult;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.watch.HaHeartbeat;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.Mount;
import org.quorate.tree.replication.ReplicationJob;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the LRM: reads its input, answers its questions and executes its commands. */
final class LrmRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("lrm");

  /** The retry delay after a failed round. */
  private static final Duration REPEAT = Duration.ofSeconds(1);

  /** The delay after the round that published this node's lease: the LRM may now become active. */
  private static final Duration AT_ONCE = Duration.ofMillis(50);

  /** Held guests wait for the lock, which the master or the watchdog may refuse for a moment. */
  private static final Duration WHILE_HELD = Duration.ofMillis(500);

  private final Node node;
  private final HaSettings settings;
  private final Guests guests;
  private final GuestJobs jobs;
  private final GuestGuard guard;
  private final OwnLease lease;
  private final ArmedLock lock;
  private final StartOrders orders;
  private final StartRounds starts;
  private final LrmInput input;
  private final StartBurst burst = new StartBurst();
  private final LogOnce once = new LogOnce(LOG);

  /** The state machine's memory; replaced after each decision, even if a command fails. */
  private LrmMemory memory = LrmMemory.initial();

  /** Finished jobs not yet passed to the state machine; cleared after its decision. */
  private final List<FinishedJob> finished = new ArrayList<>();

  private final StatusRewriting<LrmStatus> rewriting = new StatusRewriting<>();

  /** Set when the daemon shuts down; replaced when no other node will take over the guests. */
  private volatile @Nullable ShutdownRequest shutdown;

  /** Jobs whose results are not published yet; cleared when this node's status has been written. */
  private final List<FinishedJob> untold = new ArrayList<>();

  /** Whether an earlier process's jobs and results were taken over; happens once per process. */
  private boolean tookOver;

  private final RemedyQueue remedies;
  private final Runnable nextRound;
  private final Runnable roundEnded;

  /** Input for guest health checks; replaced by each round that reaches a decision. */
  private volatile @Nullable LastRound lastRound;

  /** Set once, by the machine's last command. */
  private volatile boolean ended;

  /** Set once, when the HA guests of a node that goes down have stopped. */
  private volatile boolean syncRequested;

  LrmRounds(
      Node node,
      HaSettings settings,
      Guests guests,
      GuestGuard guard,
      Readiness readiness,
      RemedyQueue remedies,
      Runnable nextRound,
      Runnable roundEnded) {
    this.roundEnded = roundEnded;
    this.node = node;
    this.settings = settings;
    this.guests = guests;
    this.guard = guard;
    this.remedies = remedies;
    this.jobs =
        new GuestJobs(
            guests, node.watchdog()::mayStart, nextRound, settings.run().resolve("ha-jobs"));
    this.lease =
        new OwnLease(
            node, new ProfileChooser(node.files(), node.self(), settings, node.watchdog()), once);
    this.lock = new ArmedLock(node, once);
    guard.ordersBy(jobs::cancelStarts);
    this.orders = new StartOrders(node, readiness, this::wake);
    this.starts = new StartRounds(node, guests, this::lastRound, this::wake, settings.period());
    this.input = new LrmInput(node, settings, guests, orders, starts::blocked, remedies, once);
    this.nextRound = nextRound;
  }

  /** A round's input and resulting memory. */
  record LastRound(LrmReading reading, LrmMemory memory) {}

  /** The last round that was not aborted. */
  Optional<LastRound> lastRound() {
    return Optional.ofNullable(lastRound);
  }

  /** The rounds that watch guests which cannot start here. */
  StartRounds starts() {
    return starts;
  }

  /** Asks for a round that reads its input again. */
  void wake() {
    burst.inputChanged();
    nextRound.run();
  }

  /** Called when the membership has changed. */
  void membership() {
    orders.membership();
  }

  /** Whether a lost node's published lease can be trusted, according to this node's last view. */
  boolean leasesCount() {
    return lease.leasesCount();
  }

  void shutDown(ShutdownRequest request) {
    shutdown = request;
    burst.inputChanged();
  }

  /** Whether the LRM has asked for the final sync. */
  boolean syncRequested() {
    return syncRequested;
  }

  /** Whether the LRM has exited; no more rounds run. */
  boolean ended() {
    return ended;
  }

  @Override
  public Duration run() throws Exception {
    if (ended) {
      return settings.period();
    }
    try {
      long nowMs = node.monotonicMs().getAsLong();
      Optional<LrmReading> reused =
          node.quorate() && node.synced()
              ? burst.shortRound(memory, collectFinished(), orders.rules(), nowMs)
              : Optional.empty();
      if (reused.isPresent()) {
        round(reused.get(), false);
        return Duration.ofMillis(burst.untilFullRoundMs(node.monotonicMs().getAsLong()));
      }
      burst.beginFullRound(nowMs);
      boolean unknown = node.watchdog().terms().isEmpty();
      takeOver();
      lease.choose();
      LrmReading reading =
          input.read(this::collectFinished, shutdown, this::hasLeftLock, guard.holds().guests());
      protect(reading);
      round(reading, true);
      releaseInheritedWatchdog(reading);
      lease.show();
      once.over("round");
      boolean known = node.watchdog().terms().isPresent();
      roundEnded.run();
      if (unknown && known) {
        return AT_ONCE;
      }
      return reading.quorate() && !reading.held().isEmpty()
          ? WHILE_HELD
          : node.period(settings.period());
    } catch (IOException failed) {
      burst.inputChanged();
      once.warn(
          "round",
          "the LRM aborted its current work cycle and will retry: " + ErrorText.describe(failed));
      return REPEAT;
    }
  }

  private List<FinishedJob> collectFinished() {
    List<FinishedJob> ends = jobs.takeFinished();
    finished.addAll(ends);
    untold.addAll(ends);
    return List.copyOf(finished);
  }

  /** Takes over an earlier daemon's jobs and results, so that none is started or reported twice. */
  private void takeOver() throws IOException {
    if (!tookOver) {
      Map<String, JobResult> told = Map.of();
      try {
        told = node.files().lrmStatus(node.self()).map(LrmStatus::results).orElse(Map.of());
      } catch (InvalidInput broken) {
        once.warn(
            "results",
            "cannot read the results of earlier HA jobs from this node's lrm_status: "
                + ErrorText.describe(broken));
      } catch (Mount.Missing unknown) {
        if (shutdown == null) {
          throw unknown;
        }
        // The daemon must be able to exit; its successor reads the results.
      }
      memory = memory.takingOver(jobs.takeOver(), told);
      tookOver = true;
    }
  }

  /**
   * Records the HA guests before any is started: after a crash, the next daemon must know which
   * guests to stop. Only a reading of the synchronized file system removes guests from the list.
   */
  private void protect(LrmReading reading) throws IOException {
    ManagerStatus status = reading.managerStatus();
    if (status == null || reading.services() == null) {
      return;
    }
    Set<ServiceId> present = new TreeSet<>(reading.runningGuests());
    present.addAll(guests.arriving(status.services().keySet()));
    Set<ServiceId> own = GuardedGuests.of(present, status, node.self());
    if (reading.fresh()) {
      guard.protect(own);
    } else {
      guard.add(own);
    }
  }

  /** Called when a file has changed. */
  void changed(String path) {
    input.changed(path);
  }

  /**
   * Whether a stale agent lock exists. Checked only while this LRM waits: afterwards the lock is
   * its own.
   */
  private boolean hasLeftLock() {
    return memory.state() == LrmState.WAIT_FOR_AGENT_LOCK
        && !guests.anyStartUnderWay()
        && lock.isOwn();
  }

  /**
   * @param full see {@link StartBurst}
   */
  private void round(LrmReading reading, boolean full) throws IOException {
    var done = Step.untilDone(answers -> Lrm.step(memory, reading, answers), this::answer);
    // The decision stands even if a command fails: the machine reissues the remaining commands from
    // its next input, and must not receive the same finished job twice.
    memory = done.memory();
    finished.clear();
    lastRound = new LastRound(reading, memory);
    if (memory.state() == LrmState.LOST_AGENT_LOCK) {
      node.locks().letLapse(LockName.agent(node.self())); // the master is fencing this node
    }
    List<LrmCommand> commands = new ArrayList<>(done.commands());
    if (commands.contains(new LrmCommand.Exit()) && leavesGuestsBehind(reading)) {
      commands.removeAll(
          List.of(new LrmCommand.CloseWatchdog(), new LrmCommand.ReleaseAgentLock()));
    }
    if (!full) {
      commands.removeIf(LrmCommand.WriteLrmStatus.class::isInstance);
    }
    carryOut(commands);
    burst.completed(reading);
  }

  /**
   * Whether a node that goes down still has a process or a volume of an HA guest, such as the
   * target of a migration. The node may stay a member for long, and a free lock would let the
   * master recover that guest. {@link NodeShutdown} releases watchdog and lock when the process has
   * ended.
   */
  private boolean leavesGuestsBehind(LrmReading reading) {
    ShutdownRequest request = reading.shutdown();
    Map<ServiceId, ServiceConfig> services = reading.services();
    if (request == null || !request.nodeGoesDown()) {
      return false;
    }
    if (services == null) {
      return true; // unknown
    }
    Set<ServiceId> managed =
        services.entrySet().stream()
            .filter(service -> service.getValue().requested() != RequestedState.IGNORED)
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    try {
      // Order matters: a guest that arrives between the two checks is seen by the second.
      return !guests.arriving(managed).isEmpty()
          || !guests.running(managed).isEmpty()
          || !guests.attached(managed).isEmpty();
    } catch (IOException unknown) {
      return true;
    }
  }

  private Answers answer(Answers answers, Question question) {
    return switch (question) {
      case Question.TakeLock(LockName own, Set<NodeName> breakIfHeldBy) ->
          answers.with(own, lock.hold(memory.state(), breakIfHeldBy));
      case Question.TakeCommandLines ignored ->
          throw new IllegalStateException("the LRM takes no commands");
      case Question.DoJob ignored ->
          throw new IllegalStateException("jobs run asynchronously in the daemon");
    };
  }

  /** Executes all commands, then throws the first failure, if any. */
  private void carryOut(List<LrmCommand> commands) throws IOException {
    IOException first = null;
    for (LrmCommand command : commands) {
      try {
        carryOut(command);
      } catch (IOException failed) {
        first = first == null ? failed : first;
      }
    }
    if (first != null) {
      throw first;
    }
  }

  private void carryOut(LrmCommand command) throws IOException {
    switch (command) {
      case LrmCommand.StartGuest(var job) ->
          jobs.start(job, input.proof(job.service()), starts::isBlocked);
      case LrmCommand.StopGuest(var job) -> jobs.stop(job);
      case LrmCommand.StopUnhealthy(var job) -> {
        remedies.take(job.service());
        jobs.stopUnhealthy(job);
      }
      case LrmCommand.MoveGuest(var job, boolean live) -> jobs.move(job, live);
      case LrmCommand.WriteLrmStatus(LrmStatus status) -> write(status);
      case LrmCommand.ReleaseAgentLock ignored -> lock.release();
      case LrmCommand.OpenWatchdog ignored -> lock.renewed();
      case LrmCommand.FeedWatchdog ignored -> lock.renewed();
      case LrmCommand.CloseWatchdog ignored -> lock.releaseWatchdog();
      case LrmCommand.Report(HaEvent event) -> report(event);
      case LrmCommand.SyncReplicas ignored -> syncRequested = true;
      case LrmCommand.Exit ignored -> ended = true;
    }
  }

  /** A failed write is not fatal: the memory holds everything, and the next round writes again. */
  private void write(LrmStatus decided) {
    Optional<LrmStatus> promised = lease.promisedIn(decided);
    if (promised.isEmpty() || !node.quorate()) {
      return;
    }
    boolean replicates = hasReplicationJobs();
    ShutdownRequest request = shutdown;
    LrmStatus status =
        promised
            .get()
            .withClockIf(replicates)
            .goingDownIf(replicates && request != null && request.nodeGoesDown())
            .telling(orders.ready())
            .withoutWatchdogIf(hasNoWatchdog())
            .byQuorate()
            .withContainers()
            .withFirewall();
    long now = node.monotonicMs().getAsLong();
    if (!rewriting.due(
        undated(status),
        status.timestampSeconds(),
        now,
        () -> node.cluster().show(HaHeartbeat.AGENT, status.timestampSeconds()))) {
      written();
      return;
    }
    try {
      rewriting.writing();
      node.files().write(node.self(), status);
      rewriting.written(undated(status), status.timestampSeconds(), now);
      once.over("lrm_status");
      written();
    } catch (IOException failed) {
      once.warn("lrm_status", "cannot write lrm_status: " + ErrorText.describe(failed));
    }
  }

  private boolean hasReplicationJobs() {
    try {
      return !node.files().tree().read(ReplicationJob.FILE).orElse("").isBlank();
    } catch (IOException unknown) {
      return true; // that only costs writes
    }
  }

  private boolean hasNoWatchdog() {
    return node.watchdog()
        .terms()
        .filter(terms -> terms.driver().equals(ProfileSettings.WATCHDOG_NONE))
        .isPresent();
  }

  /** Called once other nodes can read this node's lease and results. */
  private void written() {
    lease.told();
    jobs.told(untold);
    untold.clear();
  }

  private static LrmStatus undated(LrmStatus status) {
    return new LrmStatus(status.state(), status.mode(), 0, status.results(), status.extra());
  }

  private void report(HaEvent event) {
    node.cluster().remember(event, Instant.now().getEpochSecond());
    if (event.event().equals("problem")) {
      once.warn(event.toString(), event.toString());
    } else {
      LOG.info("{}", event);
    }
  }

  /**
   * Releases the watchdog inherited from a killed daemon if no HA guest runs here. The new daemon
   * then waits for work without lock and watchdog.
   */
  private void releaseInheritedWatchdog(LrmReading reading) throws IOException {
    boolean idle =
        memory.state() == LrmState.WAIT_FOR_AGENT_LOCK
            && !memory.watchdogOpen()
            && reading.fresh()
            && reading.quorate()
            && reading.services() != null
            && reading.runningGuests().isEmpty()
            && guests.attached(reading.services().keySet()).isEmpty()
            && memory.running().isEmpty()
            && !guests.anyStartUnderWay();
    if (idle) {
      lock.releaseInheritedWatchdog();
    }
  }

  /** Whether a change of this file may matter to the LRM. */
  boolean concerns(String path) {
    return switch (path) {
      case "", HaFiles.RESOURCES, OrderFile.PATH -> true;
      case HaFiles.MANAGER_STATUS -> input.hasNewOrders();
      default ->
          GuestType.isConfigOf(node.self(), path)
                  && !input.isWriteOfMigration(path, jobs::isRunning)
              || path.endsWith("/lrm_status") && !orders.waiting().isEmpty();
    };
  }
}
