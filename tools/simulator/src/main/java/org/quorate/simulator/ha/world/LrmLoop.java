package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Answers;
import org.quorate.ha.HaEvent;
import org.quorate.ha.LockAnswer;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.lrm.FinishedJob;
import org.quorate.ha.lrm.Lrm;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.lrm.LrmJob;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.round.ActiveGuests;
import org.quorate.ha.round.AgentLock;
import org.quorate.ha.round.GuardedGuests;
import org.quorate.ha.round.StartBurst;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** Runs the LRM machine: a round every 10 s, and in the fast profile also on every event. */
final class LrmLoop {
  private static final int REPEAT_MS = 1_000;
  private static final int THINKING_MAX_MS = 20;

  private static final int LATE_MAX_MS = 60_000;
  private static final int DEFERRED_MS = 50;
  private static final int WHILE_HELD_MS = 500;

  private final HaProcess process;
  private final World world;
  private final SimNode self;
  private final LockName lock;
  private final GuestJobs jobs;
  private final List<FinishedJob> finished = new ArrayList<>();
  private final Set<LrmJob> running = new HashSet<>();
  private final AgentLock rules = new AgentLock();
  private final StartBurst burst = new StartBurst();
  private final SimulatedStartOrder order;
  private final HealthLoop health;
  private final StorageLoop storages;
  private final StartLoop starts;
  private LrmMemory memory = LrmMemory.initial();
  private boolean busy;
  private boolean full;
  private boolean again;
  private boolean failed;
  private boolean ended;

  /** Whether the next round for held guests is scheduled. */
  private boolean polling;

  private @Nullable Round last;

  /** The guests that have a resource; kept while the files are unreadable. */
  private Set<ServiceId> resources;

  private Witnesses.Cause cause;
  private ManagerStatus statusSeen = ManagerStatus.empty();

  LrmLoop(HaProcess process) {
    this.process = process;
    this.world = process.world;
    this.self = process.node;
    this.lock = LockName.agent(self.name);
    this.jobs = new GuestJobs(self);
    this.resources = Set.copyOf(self.guarded);
    this.cause = new Witnesses.Cause(process.profile, 0, Map.of());
    this.order = new SimulatedStartOrder(process, this::wake);
    this.health = new HealthLoop(process, this);
    this.storages = new StorageLoop(process, this);
    this.starts = new StartLoop(process, this);
  }

  Optional<LrmMemory> memoryBetweenRounds() {
    return busy || ended ? Optional.empty() : Optional.of(memory);
  }

  /** A round's input and result. */
  record Round(LrmReading reading, LrmMemory after) {}

  Optional<Round> lastRound() {
    return Optional.ofNullable(last);
  }

  void membershipChanged() {
    order.membershipChanged();
  }

  boolean ended() {
    return ended;
  }

  void start() {
    health.start();
    storages.start();
    starts.start();
    new LeaseLoop(
            process,
            Watchdog.Client.LRM,
            lock,
            () -> self.watchdog.armedBy(Watchdog.Client.LRM),
            this::wake)
        .start();
    rounds();
  }

  private void rounds() {
    wake();
    process.later(process.period() + world.between(0, 200), this::rounds);
  }

  void statusMayHaveChanged() {
    if (!self.tree.managerStatus().ordersSameAs(statusSeen)) {
      wake();
    }
  }

  void wake() {
    burst.inputChanged();
    nextRound();
  }

  private void nextRound() {
    if (ended) {
      return;
    }
    if (busy) {
      again = true;
      return;
    }
    busy = true;
    failed = false;
    long nowMs = self.clock.monotonicMs();
    Optional<LrmReading> reused =
        process.quorate()
            ? burst.shortRound(memory, List.copyOf(finished), world.demands.order().rules(), nowMs)
            : Optional.empty();
    full = reused.isEmpty();
    if (reused.isPresent()) {
      world.trace(() -> self.name + " lrm short round");
      process.later(burst.untilFullRoundMs(nowMs), this::wake);
      process.later(0, () -> step(reused.get(), Answers.none()));
      return;
    }
    burst.beginFullRound(nowMs);
    process.read(() -> think(self.tree), () -> think(null));
  }

  private void think(@Nullable Tree tree) {
    process.lookAtTerms();
    statusSeen = self.tree.managerStatus();
    order.look(tree);
    if (tree != null) {
      cause = new Witnesses.Cause(process.profile, world.schedule.nowMs(), tree.services());
    }
    if (tree != null) {
      resources = tree.resources().keySet();
    }
    LrmReading reading = reading(tree);
    if (tree != null) {
      if (reading.fresh()) {
        self.guarded.clear();
      }
      self.guarded.addAll(
          GuardedGuests.of(reading.runningGuests(), tree.managerStatus(), self.name));
    }
    process.later(world.between(1, THINKING_MAX_MS), () -> step(reading, Answers.none()));
  }

  /**
   * @param tree null = unreadable
   */
  private LrmReading reading(@Nullable Tree tree) {
    return new LrmReading(
        self.clock.monotonicMs(),
        self.clock.wallSeconds(),
        self.name,
        world.brokenRules.lrmSeesQuorum(process.quorate()),
        tree != null && process.isFresh(),
        tree == null ? null : tree.managerStatus(),
        tree == null ? null : tree.resources(),
        ActiveGuests.of(
            listed(self.running),
            world.brokenRules.stopsWithoutRelease() ? Set.of() : listed(self.attached.known()),
            tree == null ? null : tree.managerStatus(),
            self.name),
        List.copyOf(finished),
        process.shutdown(),
        Workers.of(LrmReading.MAX_WORKERS_DEFAULT),
        !world.around.proxmoxVe() && !self.seesForeignManagers(),
        waiting(),
        world.brokenRules.armsFirst(),
        tree != null && toldUnguarded(tree),
        remedies(),
        memory.state() == LrmState.WAIT_FOR_AGENT_LOCK && self.busy.isEmpty() && holdsLock(),
        Set.copyOf(self.backups),
        missing(),
        process.holds.guests());
  }

  /** The LRM does not see guests that have no resource. */
  private Set<ServiceId> listed(Set<ServiceId> guests) {
    Set<ServiceId> listed = new TreeSet<>(guests);
    listed.retainAll(resources);
    return listed;
  }

  private Set<NodeName> missing() {
    Set<NodeName> missing = new TreeSet<>();
    self.readNodes().stream().filter(one -> !one.member()).forEach(one -> missing.add(one.name()));
    return missing;
  }

  private Set<ServiceId> waiting() {
    Set<ServiceId> waiting = new TreeSet<>(order.waiting());
    waiting.addAll(starts.blocked());
    return waiting;
  }

  private Map<ServiceId, Remedy> remedies() {
    Map<ServiceId, Remedy> all = new TreeMap<>(health.remedies());
    all.putAll(storages.remedies());
    return all;
  }

  private boolean holdsLock() {
    Tree.Lock held = self.tree.locks().get(lock);
    return held != null && held.holder().equals(self.name);
  }

  private boolean toldUnguarded(Tree tree) {
    LrmStatus own = tree.lrmStatuses().get(self.name);
    return own != null && own.unguarded() == world.brokenRules.tellsUnguarded(true);
  }

  private void step(LrmReading reading, Answers answers) {
    switch (Lrm.step(memory, reading, answers)) {
      case Step.Ask<LrmMemory, LrmCommand> ask -> {
        boolean hasLease = process.terms().isPresent();
        if (rules.staysFree(memory.state(), hasLease, self.clock.monotonicMs())) {
          step(reading, answers.with(lock, false));
        } else {
          process.answer(ask.question(), answers, more -> arm(more, all -> step(reading, all)));
        }
      }
      case Step.Done<LrmMemory, LrmCommand> done -> {
        // The machine's decision stands even if a command fails, and a job's result is reported
        // once.
        memory = done.memory();
        last = new Round(reading, memory);
        finished.removeAll(reading.finished());
        burst.completed(reading);
        carryOut(
            done.commands().stream()
                .filter(command -> full || !(command instanceof LrmCommand.WriteLrmStatus))
                .toList(),
            0);
      }
    }
  }

  /** A node that cannot be reset does not hold the lock. */
  private void arm(Answers answers, Consumer<Answers> next) {
    LockAnswer answer = answers.locks().get(lock);
    boolean held = world.brokenRules.holdsAgentLock(answer != null && answer.held());
    boolean armed = held && process.show(Watchdog.Client.LRM, lock);
    Answers all = answers.with(lock, armed);
    if (armed) {
      rules.armed();
    } else if (held) {
      boolean inherited = self.watchdog.armedBy(Watchdog.Client.LRM);
      if (!self.watchdog.isOver()
          && rules.unarmed(memory.state(), inherited, self.clock.monotonicMs())) {
        process.locks.release(lock, ignored -> next.accept(all));
        return;
      }
    }
    next.accept(all);
  }

  private void carryOut(List<LrmCommand> commands, int index) {
    if (index == commands.size()) {
      over();
      return;
    }
    Consumer<Boolean> next =
        done -> {
          failed |= !done;
          carryOut(commands, index + 1);
        };
    switch (commands.get(index)) {
      case LrmCommand.StartGuest(LrmJob job) -> begin(job, () -> start(job), next);
      case LrmCommand.StopGuest(LrmJob job) ->
          begin(job, () -> jobs.stop(job.service(), ok -> report(job, ok)), next);
      case LrmCommand.StopUnhealthy(LrmJob job) -> {
        boolean silent = !storages.take(job.service());
        health.take(job.service());
        begin(job, () -> stopUnhealthy(job, silent), next);
      }
      case LrmCommand.MoveGuest(LrmJob job, boolean live) ->
          begin(
              job,
              () ->
                  jobs.move(
                      job.service(),
                      job.target(),
                      world.brokenRules.migratesLive(live),
                      ok -> report(job, ok)),
              next);
      case LrmCommand.WriteLrmStatus(LrmStatus status) -> tell(status, next);
      case LrmCommand.ReleaseAgentLock() -> process.locks.release(lock, next);
      case LrmCommand.OpenWatchdog(), LrmCommand.FeedWatchdog() ->
          later(process.show(Watchdog.Client.LRM, lock), next);
      case LrmCommand.CloseWatchdog() -> {
        self.watchdog.close(Watchdog.Client.LRM);
        later(true, next);
      }
      case LrmCommand.Report(HaEvent event) -> {
        world.trace(() -> self.name + " lrm " + event);
        carryOut(commands, index + 1);
      }
      case LrmCommand.SyncReplicas() -> throw new IllegalStateException("no sync is pending");
      case LrmCommand.Exit() -> {
        ended = true;
        later(true, next);
      }
    }
  }

  /** A failed write is harmless, because the next round writes again. */
  private void tell(LrmStatus decided, Consumer<Boolean> next) {
    Terms wanted = process.lookAtTerms();
    LrmStatus told = decided.unguardedIf(world.brokenRules.tellsUnguarded(decided.unguarded()));
    LrmStatus status = process.profile == Profile.FAST ? told.byQuorate() : told;
    process.write(
        new Tree.Write.SetLrmStatus(self.name, order.told(status.promising(wanted.promiseMs()))),
        done -> {
          if (done) {
            process.termsTold(wanted);
          }
          next.accept(true);
        });
  }

  private void later(boolean done, Consumer<Boolean> next) {
    process.later(0, () -> next.accept(done));
  }

  /** A job that is already running is not started twice. */
  private void begin(LrmJob job, Runnable work, Consumer<Boolean> next) {
    if (running.add(job)) {
      work.run();
    }
    later(true, next);
  }

  /**
   * @param silent the guest did not respond; otherwise its storage is unreachable
   */
  private void stopUnhealthy(LrmJob job, boolean silent) {
    if (silent) {
      world.witnesses.stoppedUnhealthy(world, self, job.service());
    }
    jobs.stop(job.service(), ok -> report(job, false));
  }

  private void start(LrmJob job) {
    boolean armed =
        self.watchdog.armedBy(Watchdog.Client.LRM) || world.brokenRules.ignoresTheWatchdog();
    long ageMs = world.brokenRules.leaseAge(process.locks.ageMs(lock));
    boolean young = process.terms().filter(terms -> terms.lease().mayStart(ageMs)).isPresent();
    ServiceId sid = job.service();
    if (starts.isBlocked(sid) || !(armed && young)) {
      ended(FinishedJob.deferred(job), DEFERRED_MS);
      return;
    }
    jobs.start(
        sid,
        cause,
        ok -> {
          if (!ok && self.runs(process) && starts.isBlocked(sid)) {
            ended(FinishedJob.deferred(job), DEFERRED_MS);
          } else {
            report(job, ok);
          }
        });
  }

  private void report(LrmJob job, boolean ok) {
    switch (self.results()) {
      case COME -> ended(job, ok, 1);
      case LOST -> ended(job, false, 1);
      case LATE -> ended(job, ok, world.between(1, LATE_MAX_MS));
      case TWICE -> {
        ended(job, ok, 1);
        ended(job, ok, world.between(1, LATE_MAX_MS));
      }
    }
  }

  private void ended(LrmJob job, boolean ok, long delayMs) {
    ended(new FinishedJob(job, ok), delayMs);
  }

  private void ended(FinishedJob end, long delayMs) {
    LrmJob job = end.job();
    process.later(
        delayMs,
        () -> {
          world.trace(() ->
              self.name
                  + " job "
                  + job.service()
                  + " "
                  + job.command()
                  + " "
                  + (end.deferred() ? "deferred" : end.ok()));
          running.remove(job);
          finished.add(end);
          nextRound();
        });
  }

  private void over() {
    busy = false;
    process.holds.wake();
    if (!polling && process.quorate() && !process.holds.guests().isEmpty()) {
      polling = true;
      process.later(
          WHILE_HELD_MS,
          () -> {
            polling = false;
            wake();
          });
    }
    if (failed) {
      burst.inputChanged();
      process.later(REPEAT_MS, this::wake);
    }
    if (again) {
      again = false;
      nextRound();
    }
  }
}
