package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Answers;
import org.quorate.ha.CommandBatch;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockName;
import org.quorate.ha.Question;
import org.quorate.ha.Step;
import org.quorate.ha.crm.Crm;
import org.quorate.ha.crm.CrmCommand;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.crm.CrmReading;
import org.quorate.ha.crm.CrmState;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.round.CrmLocks;
import org.quorate.ha.round.LeaseRules;
import org.quorate.ha.round.MasterHold;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Runs the CRM machine: a round every 10 s, and in the fast profile also on every event. */
final class CrmLoop {
  private static final int REPEAT_MS = 1_000;
  private static final int THINKING_MAX_MS = 20;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private CrmMemory memory = CrmMemory.initial();
  private boolean busy;
  private boolean again;
  private boolean acting;
  private boolean released;
  private boolean ended;
  private Map<NodeName, Object> resultsSeen = Map.of();
  private CommandBatch batch = CommandBatch.NONE;
  private String batchTaken = "";
  private final CrmLocks locks;
  private final WatchLoop watch;
  final MasterWatchdog watchdog;
  private final List<HaEvent> story = new ArrayList<>();
  private long rounds;

  /** Whether an early round for the end of a grace period is scheduled. */
  private boolean hurrying;

  CrmLoop(HaProcess process) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    MasterHold hold = new MasterHold();
    this.locks = new CrmLocks(self.name, hold);
    this.watchdog = new MasterWatchdog(process, hold);
    this.watch = new WatchLoop(process, this::wake);
  }

  /** Whether it is master, and either may begin a change or relies on the watchdog. */
  boolean actsAsMaster() {
    return (memory.state() == CrmState.MASTER || acting)
        && !released
        && process.locks.ageMs(LockName.MANAGER) <= World.LOCK_LIFETIME_MS
        && (hasYoungLease() || self.watchdog.armedBy(Watchdog.Client.CRM));
  }

  Optional<CrmMemory> memoryBetweenRounds() {
    return busy || ended || process.shutdown() != null ? Optional.empty() : Optional.of(memory);
  }

  boolean ended() {
    return ended;
  }

  void start() {
    watch.start();
    new LeaseLoop(process, Watchdog.Client.CRM, LockName.MANAGER, watchdog::isOpen, this::wake)
        .start();
    rounds();
  }

  private void rounds() {
    wake();
    process.later(process.period() + world.between(0, 200), this::rounds);
  }

  void resultsMayHaveChanged() {
    if (memory.state() == CrmState.MASTER && !results().equals(resultsSeen)) {
      wake();
    }
  }

  private Map<NodeName, Object> results() {
    Map<NodeName, Object> results = new TreeMap<>();
    self.tree
        .lrmStatuses()
        .forEach((node, lrm) ->
            results.put(
                node, List.of(lrm.results(), lrm.mode() == LrmMode.ACTIVE ? "" : lrm.mode())));
    return results;
  }

  void wake() {
    if (ended) {
      return;
    }
    if (busy) {
      again = true;
      return;
    }
    busy = true;
    batch = CommandBatch.NONE;
    batchTaken = "";
    locks.begin();
    story.clear();
    rounds++;
    resultsSeen = memory.state() == CrmState.MASTER ? results() : Map.of();
    process.read(() -> think(reading(self.tree)), () -> think(reading(null)));
  }

  private void think(CrmReading reading) {
    process.later(world.between(1, THINKING_MAX_MS), () -> step(reading, Answers.none()));
  }

  /**
   * @param tree null = unreadable
   */
  private CrmReading reading(@Nullable Tree tree) {
    RulesFile rules = world.brokenRules.rules(world.rules, rounds);
    return new CrmReading(
        self.clock.monotonicMs(),
        self.clock.wallSeconds(),
        world.entropy(),
        self.name,
        process.quorate(),
        tree != null && process.isFresh(),
        self.readNodes(),
        tree == null ? null : world.brokenRules.managerStatus(tree.managerStatus()),
        tree == null ? Map.of() : tree.lrmStatuses(),
        tree == null ? null : tree.resources(),
        tree != null && tree.hasCommands(),
        process.provenOff(),
        placement(rules, tree, self),
        process.stopsCrm(),
        watch.attendance(),
        false);
  }

  /**
   * @param tree null = unreadable
   */
  static PlacementReading placement(RulesFile rules, @Nullable Tree tree, SimNode by) {
    return new PlacementReading(
        rules,
        GroupsFile.empty(),
        rules.text() + (tree == null ? "" : tree.services().hashCode()),
        SchedulerSettings.DEFAULTS,
        PlacementReading.Loads.none(),
        Map.of(),
        ReplicaPlacement.NONE,
        by.world.brokenRules.sites(by.world.around.sites()),
        ImpairmentLoop.known(by),
        StartLoop.places(by));
  }

  private void step(CrmReading reading, Answers answers) {
    switch (Crm.step(memory, reading, answers)) {
      case Step.Ask<CrmMemory, CrmCommand> ask -> {
        if (leavesToOthers(ask.question())) {
          step(reading, answers.with(LockName.MANAGER, false));
        } else {
          process.answer(
              ask.question(),
              answers,
              more -> {
                more.locks().forEach((lock, a) -> note(lock, a.held()));
                noteBatch(more.commands());
                step(reading, more);
              });
        }
      }
      case Step.Done<CrmMemory, CrmCommand> done -> {
        acting = done.memory().state() == CrmState.MASTER;
        if (acting && !hurrying && reading.placement().impairments().isUrgent()) {
          hurry();
        }
        carryOut(done, 0);
      }
    }
  }

  private void hurry() {
    hurrying = true;
    process.later(
        REPEAT_MS,
        () -> {
          hurrying = false;
          wake();
        });
  }

  private boolean leavesToOthers(Question question) {
    return question instanceof Question.TakeLock(LockName lock, Set<NodeName> ignored)
        && locks.leavesToOthers(
            lock, memory.state(), process.terms().isPresent(), self.clock.monotonicMs());
  }

  private void noteBatch(@Nullable CommandBatch given) {
    if (given != null) {
      batch = given;
      batchTaken = self.tree.commands().batch();
    }
  }

  private void note(LockName lock, boolean held) {
    if (held) {
      locks.took(lock);
    }
  }

  private void carryOut(Step.Done<CrmMemory, CrmCommand> round, int index) {
    if (index == round.commands().size()) {
      memory = round.memory();
      finish();
      return;
    }
    CrmCommand command = round.commands().get(index);
    if (LeaseRules.needsYoungLease(command) && !hasYoungLease()) {
      later(false, round, index);
      return;
    }
    switch (command) {
      case CrmCommand.WriteManagerStatus(var status) ->
          write(
              new Tree.Write.SetManagerStatus(status, orders(), List.copyOf(story)), round, index);
      case CrmCommand.ReleaseManagerLock() -> {
        released = true; // nothing is managed behind it
        process.locks.release(LockName.MANAGER, done -> next(done, round, index));
      }
      case CrmCommand.OpenWatchdog(), CrmCommand.FeedWatchdog() ->
          later(watchdog.renew(), round, index);
      case CrmCommand.CloseWatchdog() -> {
        watchdog.close();
        later(true, round, index);
      }
      case CrmCommand.MoveConfig move -> move(move, round, index);
      case CrmCommand.RequestState(ServiceId sid, RequestedState state) ->
          write(new Tree.Write.SetRequested(sid, state), round, index);
      case CrmCommand.MigrateGroups groups -> throw new IllegalStateException("no groups here");
      case CrmCommand.Report(HaEvent event) -> {
        story.add(event);
        world.trace(() -> self.name + " crm " + event);
        if (world.brokenRules.unlocksInPlace()
            && event.event().equals("recovery")
            && event.fields().get("service") instanceof ServiceId sid
            && event.fields().get("to") instanceof NodeName to
            && to.equals(event.fields().get("from"))) {
          move(new CrmCommand.MoveConfig(sid, to, to), round, index);
        } else {
          carryOut(round, index + 1);
        }
      }
      case CrmCommand.Exit() -> {
        ended = true;
        later(true, round, index);
      }
    }
  }

  private void move(CrmCommand.MoveConfig move, Step.Done<CrmMemory, CrmCommand> round, int index) {
    ServiceId sid = move.service();
    var config = self.tree.services().get(sid);
    boolean unlocks = move.from().equals(move.to()) && world.node(move.to()).backups.contains(sid);
    if (config != null && config.home().equals(move.to()) && !unlocks) {
      later(true, round, index); // a repeated action counts as done
    } else {
      write(new Tree.Write.MoveConfig(sid, move.from(), move.to(), true), round, index);
    }
  }

  /** The commands that this round executed. */
  private List<Line> orders() {
    Object doneBefore = self.tree.managerStatus().extra().get(CommandBatch.DONE);
    return batch.lines().isEmpty() || batch.id().equals(doneBefore)
        ? List.of()
        : self.tree.commands().taken();
  }

  private void later(boolean done, Step.Done<CrmMemory, CrmCommand> round, int index) {
    process.later(0, () -> next(done, round, index));
  }

  private boolean hasYoungLease() {
    long ageMs = world.brokenRules.leaseAge(process.locks.ageMs(LockName.MANAGER));
    return LeaseRules.isYoung(process.terms().map(Terms::lease), ageMs);
  }

  private void write(Tree.Write write, Step.Done<CrmMemory, CrmCommand> round, int index) {
    watchdog.write(write, done -> next(done, round, index));
  }

  private void next(boolean done, Step.Done<CrmMemory, CrmCommand> round, int index) {
    if (done) {
      carryOut(round, index + 1);
      return;
    }
    world.trace(() -> self.name + " crm: " + round.commands().get(index) + " failed");
    if (locks.failed(memory.state(), self.clock.monotonicMs())) {
      if (memory.state() == CrmState.MASTER) {
        memory = CrmMemory.initial();
      }
      watchdog.close();
      process.locks.release(LockName.MANAGER, ignored -> over());
    } else {
      over();
    }
    process.later(REPEAT_MS, this::wake);
  }

  /**
   * After a complete round: discards the executed commands, and releases what it took from other
   * nodes.
   */
  private void finish() {
    List<LockName> back = locks.complete(memory.state());
    if (batchTaken.isEmpty()) {
      giveBack(back, 0);
    } else {
      watchdog.write(new Tree.Write.ForgetCommands(batchTaken), ignored -> giveBack(back, 0));
    }
  }

  private void giveBack(List<LockName> back, int index) {
    if (index == 0) {
      watchdog.roundCompleted();
    }
    if (index == back.size()) {
      over();
    } else {
      process.locks.release(back.get(index), ignored -> giveBack(back, index + 1));
    }
  }

  private void over() {
    busy = false;
    acting = false;
    released = ended;
    if (again) {
      again = false;
      wake();
    }
  }
}
