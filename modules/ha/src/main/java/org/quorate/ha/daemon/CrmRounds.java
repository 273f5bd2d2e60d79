package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.ha.Answers;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.Question;
import org.quorate.ha.Step;
import org.quorate.ha.crm.Crm;
import org.quorate.ha.crm.CrmCommand;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.crm.CrmReading;
import org.quorate.ha.crm.CrmState;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.explain.ImpairmentEvents;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.files.PriorityFile;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.files.RecoveryBatch;
import org.quorate.ha.files.Resources;
import org.quorate.ha.locks.ClusterLocks;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.round.CrmLocks;
import org.quorate.ha.round.LeaseRules;
import org.quorate.ha.round.MasterHold;
import org.quorate.ha.round.StatusRewriting;
import org.quorate.ha.rules.NonStrictRules;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.HaHeartbeat;
import org.quorate.ha.watch.Rounds;
import org.quorate.ha.watchdog.WatchdogSettings;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.LockHolding;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drives the CRM: reads its input, answers its questions and executes its commands. */
final class CrmRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("crm");

  /** The retry delay after a failed round. */
  private static final Duration REPEAT = Duration.ofSeconds(1);

  private final Node node;
  private final HaSettings settings;
  private final LogOnce once = new LogOnce(LOG);

  /** The state machine's memory; replaced after all commands of a round were executed. */
  private CrmMemory memory = CrmMemory.initial();

  private final StatusRewriting<ManagerStatus> rewriting = new StatusRewriting<>();
  private final PlacementFiles placementFiles;
  private final PlacementInput placementInput;
  private final WatchedNodes watched;
  private final CrmLocks locks;
  private final MasterWatchdog watchdog;

  /** Commands taken from the queue in this round; discarded from the queue when the round ends. */
  private CommandBatch commands = CommandBatch.NONE;

  /** Whether this round had to leave commands for a later one. */
  private boolean commandsWait;

  /** Read by the fencer's rounds; kept while the file cannot be read. */
  private volatile ManagerStatus known = ManagerStatus.empty();

  /** Read by the fencer's rounds; kept while the file cannot be read. */
  private volatile Set<ServiceId> unwanted = Set.of();

  /** Set once, when the daemon shuts down. */
  private volatile boolean shutdown;

  /** Set once, by the machine's last command. */
  private volatile boolean ended;

  CrmRounds(Node node, HaSettings settings, BooleanSupplier leasesCount, Runnable wake) {
    this.node = node;
    this.settings = settings;
    MasterHold hold = new MasterHold();
    this.locks = new CrmLocks(node.self(), hold);
    this.watchdog = new MasterWatchdog(node, hold);
    this.placementFiles = new PlacementFiles(node.files());
    this.placementInput = new PlacementInput(node, placementFiles, once);
    this.watched = new WatchedNodes(node, leasesCount, wake);
  }

  /** As last read, or written by this node's master. */
  ManagerStatus status() {
    return known;
  }

  /** The rounds that monitor absent nodes and locks for this CRM. */
  WatchedNodes watched() {
    return watched;
  }

  /** Services that are not requested to run or cannot run on any other node, as last read. */
  Set<ServiceId> unwanted() {
    return unwanted;
  }

  /** Whether the manager lock is to be refreshed between rounds. */
  boolean isInOffice() {
    return watchdog.isOpen();
  }

  void shutDown() {
    shutdown = true;
  }

  /** Whether the CRM has exited; no more rounds run. */
  boolean ended() {
    return ended;
  }

  @Override
  public Duration run() throws Exception {
    if (ended) {
      return settings.period();
    }
    locks.begin();
    commands = CommandBatch.NONE;
    commandsWait = false;
    try {
      node.ownLedger().look();
      CrmReading reading = read();
      // A change that is delayed until another node is master must have no effect.
      new LockHolding(ClusterLocks.path(LockName.MANAGER), watchdog).run(() -> round(reading));
      if (memory.state() == CrmState.MASTER) {
        once.over("round");
        if (commandsWait || reading.placement().impairments().isUrgent()) {
          return REPEAT;
        }
        return commands.equals(CommandBatch.NONE) || !node.files().commandsPending()
            ? settings.period()
            : Duration.ZERO; // more commands arrived meanwhile
      } else if (!locks.standsBack(node.monotonicMs().getAsLong())) {
        once.over("round");
      }
      return node.period(settings.period());
    } catch (IOException failed) {
      once.warn(
          "round",
          "the CRM aborted its current work cycle and will retry: " + ErrorText.describe(failed));
      if (locks.failed(memory.state(), node.monotonicMs().getAsLong())) {
        if (memory.state() == CrmState.MASTER) {
          memory = CrmMemory.initial();
          rewriting.writing();
        }
        watchdog.close();
        node.locks().release(LockName.MANAGER, node.id());
      }
      return REPEAT;
    }
  }

  private void round(CrmReading reading) throws Exception {
    var done = Step.untilDone(answers -> Crm.step(memory, reading, answers), this::answer);
    if (!tryToCarryOut(done.commands())) {
      CrmReading locked = reading.withConfigLocked();
      done = Step.untilDone(answers -> Crm.step(memory, locked, answers), this::answer);
      carryOut(done.commands());
      commandsWait = true;
    }
    memory = done.memory();
    finish();
  }

  /**
   * A round never waits for the lock of the HA configuration: its holder may be the node whose
   * guests wait for this round.
   *
   * @return false if the commands need that lock and it is taken; none was executed then
   */
  private boolean tryToCarryOut(List<CrmCommand> commands) throws Exception {
    Callable<Boolean> all =
        () -> {
          carryOut(commands);
          return true;
        };
    return commands.stream().anyMatch(CrmRounds::editsConfig)
        ? node.edits().holdIfFree(node.id(), all).isPresent()
        : all.call();
  }

  private static boolean editsConfig(CrmCommand command) {
    return command instanceof CrmCommand.RequestState
        || command instanceof CrmCommand.MigrateGroups;
  }

  private CrmReading read() {
    Reader reader = new Reader(once);
    HaFiles files = node.files();
    List<NodeReading> nodes = node.cluster().info().map(Cluster::nodes).orElse(List.of());
    ManagerStatus status = reader.read(HaFiles.MANAGER_STATUS, files::managerStatus);
    known = status == null ? known : status;
    Map<NodeName, LrmStatus> lrms = new TreeMap<>();
    for (NodeReading other : nodes) {
      var lrm = reader.read(HaFiles.lrmPath(other.name()), () -> files.lrmStatus(other.name()));
      if (lrm != null && lrm.isPresent()) {
        lrms.put(other.name(), lrm.get());
      }
    }
    Resources resources = reader.read(HaFiles.RESOURCES, files::resources);
    StartConstraints starts = placementInput.starts(reader, resources, nodes);
    if (resources != null) {
      resources.problems().forEach(problem -> once.warn(problem));
      resources.homeless().forEach(problem -> once.warn(problem));
      unwanted =
          resources.managed().entrySet().stream()
              .filter(service ->
                  service.getValue().requested() != RequestedState.STARTED
                      || starts.pin(service.getKey()).isPresent())
              .map(Map.Entry::getKey)
              .collect(Collectors.toUnmodifiableSet());
    }
    PlacementReading placement = placementInput.placement(reader, nodes, known).with(starts);
    Boolean pending = reader.read(HaFiles.COMMANDS, files::commandsPending);
    if (status != null && reader.fresh()) {
      watched.read(status, lrms);
    }
    return new CrmReading(
        node.monotonicMs().getAsLong(),
        Instant.now().getEpochSecond(),
        ThreadLocalRandom.current().nextLong(),
        node.self(),
        node.quorate(),
        node.synced() && reader.fresh(),
        nodes,
        status,
        lrms,
        resources == null ? null : resources.managed(),
        pending != null && pending,
        node.fencer().proofs(),
        placement,
        shutdown,
        watched.attendance(known),
        false);
  }

  private Answers answer(Answers answers, Question question) throws Exception {
    return switch (question) {
      case Question.TakeLock(LockName lock, Set<NodeName> breakIfHeldBy) -> {
        boolean held = !leavesToOthers(lock) && node.take(lock, breakIfHeldBy);
        if (held) {
          locks.took(lock);
        }
        yield answers.with(lock, held);
      }
      case Question.TakeCommandLines ignored -> {
        if (node.files().commandsPending()) {
          String id = "%016x".formatted(ThreadLocalRandom.current().nextLong());
          commands =
              node.edits()
                  .holdIfFree(node.id(), () -> node.files().takeCommands(id))
                  .orElse(CommandBatch.NONE);
          commandsWait = commands.equals(CommandBatch.NONE);
        }
        yield answers.with(commands);
      }
      case Question.DoJob ignored -> throw new IllegalStateException("the CRM has no jobs");
    };
  }

  private boolean leavesToOthers(LockName lock) {
    boolean hasLease = node.watchdog().terms().isPresent(); // the LRM publishes it first
    return locks.leavesToOthers(lock, memory.state(), hasLease, node.monotonicMs().getAsLong());
  }

  /**
   * Executes the commands in order. The first failure ends the round and leaves the memory
   * unchanged.
   */
  private void carryOut(List<CrmCommand> commands) throws Exception {
    RecoveryBatch moves = new RecoveryBatch(node.files(), this::requireLease);
    for (CrmCommand command : commands) {
      if (!isBatched(command)) {
        moves.apply();
      }
      if (LeaseRules.needsYoungLease(command)) {
        requireLease();
      }
      switch (command) {
        case CrmCommand.WriteManagerStatus(ManagerStatus status) -> write(moves, status);
        case CrmCommand.ReleaseManagerLock ignored ->
            node.locks().release(LockName.MANAGER, node.id());
        case CrmCommand.OpenWatchdog _, CrmCommand.FeedWatchdog _ -> watchdog.renew();
        case CrmCommand.CloseWatchdog ignored -> watchdog.close();
        case CrmCommand.MoveConfig move -> moves.move(move.service(), move.from(), move.to());
        case CrmCommand.RequestState request ->
            node.files().requestState(request.service(), request.state());
        case CrmCommand.MigrateGroups groups ->
            placementFiles.migrateGroups(groups.rules(), groups.staying());
        case CrmCommand.Report(HaEvent event) -> report(event);
        case CrmCommand.Exit ignored -> ended = true;
      }
    }
    moves.apply();
  }

  private static boolean isBatched(CrmCommand command) {
    return command instanceof CrmCommand.MoveConfig
        || command instanceof CrmCommand.Report
        || command instanceof CrmCommand.WriteManagerStatus;
  }

  /**
   * Checks the lease: a daemon that stalled in the middle of a round may have a successor by now.
   */
  private void requireLease() throws IOException {
    OptionalLong began = node.locks().beganMs(LockName.MANAGER);
    long ageMs = node.monotonicMs().getAsLong() - began.orElse(0);
    if (began.isEmpty()
        || !LeaseRules.isYoung(node.watchdog().terms().map(WatchdogSettings::lease), ageMs)) {
      throw new IOException("the manager lock was not renewed in time");
    }
  }

  private void write(RecoveryBatch moves, ManagerStatus status) throws IOException {
    long now = node.monotonicMs().getAsLong();
    if (rewriting.due(
        status.withTimestamp(0),
        status.timestampSeconds(),
        now,
        () -> node.cluster().show(HaHeartbeat.MANAGER, status.timestampSeconds()))) {
      rewriting.writing();
      moves.applyWith(status);
      rewriting.written(status.withTimestamp(0), status.timestampSeconds(), now);
      logUncovered(status);
      known = status;
      watched.written(status);
    }
  }

  private void logUncovered(ManagerStatus status) {
    Set<ServiceId> fresh = new TreeSet<>(status.uncovered());
    fresh.removeAll(known.uncovered());
    if (!fresh.isEmpty()) {
      LOG.warn(
          "no lease covers {}: a failover needs the power-off of the node, see 'ha-manager why'",
          fresh);
    }
  }

  private void report(HaEvent event) {
    node.cluster().remember(event, Instant.now().getEpochSecond());
    if (event.event().equals("problem")) {
      once.warn(event.toString(), event.toString());
    } else {
      LOG.info("{}", event);
    }
    ImpairmentEvents.line(event).ifPresent(node.cluster()::log);
    if (event.event().equals("node_unresponsive")) {
      node.cluster()
          .log(
              event.fields().get("subject")
                  + " is a cluster member, but does not renew its HA lock: its HA guests are"
                  + " recovered on other nodes. Run 'quorate doctor' on that node");
    }
    if (event.event().equals("fence_acknowledged")
        && event.fields().get("subject") instanceof NodeName subject
        && !node.fencer().proofs().containsKey(subject)) {
      node.locks()
          .beganMs(LockName.agent(subject))
          .ifPresent(takenMs -> node.fencer().leaseExpired(subject, takenMs));
    }
  }

  /** After a complete round: releases the locks taken from other nodes. */
  private void finish() throws IOException {
    node.files().forgetCommands(commands);
    watchdog.roundCompleted();
    if (memory.state() != CrmState.MASTER) {
      rewriting.writing();
    }
    for (LockName lock : locks.complete(memory.state())) {
      node.locks().release(lock, node.id());
    }
  }

  /** Called when a file has changed. */
  void changed(String path) {
    placementInput.changed(path);
  }

  /** Whether a change of this file may matter to the CRM. */
  boolean concerns(String path) {
    return switch (path) {
      case "", HaFiles.RESOURCES, PriorityFile.PATH, HaFiles.COMMANDS, HaFiles.DATACENTER -> true;
      case ProfileFiles.QUORATE, PlacementFiles.RULES, PlacementFiles.GROUPS, NonStrictRules.PATH ->
          true;
      case HaFiles.MANAGER_STATUS -> memory.state() != CrmState.MASTER;
      default ->
          path.equals("priv/lock/" + LockName.MANAGER.directory())
                  && memory.state() != CrmState.MASTER
              || (path.endsWith("/lrm_status") || isAwaitedLock(path))
                  && memory.state() == CrmState.MASTER;
    };
  }

  /** An expired lock is dropped on request and can be acquired shortly afterwards. */
  private boolean isAwaitedLock(String path) {
    return known.nodes().entrySet().stream()
        .anyMatch(one ->
            (one.getValue() == NodeState.FENCE || known.unresponsive().contains(one.getKey()))
                && path.equals(ClusterLocks.path(LockName.agent(one.getKey()))));
  }
}
