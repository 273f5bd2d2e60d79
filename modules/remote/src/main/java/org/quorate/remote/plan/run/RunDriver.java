package org.quorate.remote.plan.run;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.StoredJson;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.operations.tasks.Tasks;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.PlanName;
import org.quorate.remote.plan.RunKind;
import org.quorate.remote.plan.RunResult;
import org.quorate.remote.plan.RunningPlans;
import org.quorate.remote.plan.StoredPlan;
import org.quorate.remote.plan.machine.RunMachine;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;

/** Takes runs through the phases of {@link RunMachine}, in their task or after a crash. */
final class RunDriver {
  static final OperationKind KIND =
      OperationKind.persistent(
          "recovery-plan",
          Stream.of(RunMachine.Phase.values()).map(RunDriver::name).toArray(String[]::new));

  private static final String STATE = "state";

  private final PlanContext context;
  private final NodeName node;
  private final Journal journal;
  private final TestNetworks networks;
  private final PlanRuns.Sleeper sleeper;

  RunDriver(
      PlanContext context,
      NodeName node,
      Journal journal,
      TestNetworks networks,
      PlanRuns.Sleeper sleeper) {
    this.context = context;
    this.node = node;
    this.journal = journal;
    this.networks = networks;
    this.sleeper = sleeper;
  }

  private static String name(RunMachine.Phase phase) {
    return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String subject(PlanName plan, String id) {
    return plan + "." + id;
  }

  private RunningPlans.Running reservation(RunState state) {
    return new RunningPlans.Running(
        state.id,
        state.plan,
        state.kind,
        state.takesOver,
        node,
        state.guests.stream().map(guest -> guest.identity).toList(),
        state.guests.stream().map(guest -> guest.point).filter(id -> !id.isEmpty()).toList(),
        state.goals());
  }

  /**
   * The goals that the run inherits from the interrupted runs that it displaces. It is refused if
   * its guests are not free or, unless it is a failover, if it would not complete those runs.
   */
  Map<GuestIdentity, RunningPlans.Goal> inheritance(RunState state) throws IOException {
    RunningPlans.Running next = reservation(state);
    Map<GuestIdentity, RunningPlans.Goal> goals = new HashMap<>();
    for (RunningPlans.Running displaced : context.running().displacedBy(next)) {
      Optional<StoredPlan> plan = context.plans().find(displaced.plan());
      RunningPlans.Running run =
          plan.isPresent() ? context.interrupted(plan.get()).orElse(null) : null;
      if (run == null) {
        continue;
      }
      boolean completes =
          run.takesOver() == next.takesOver() && next.guests().containsAll(run.goals().keySet());
      if (!completes && next.kind() != RunKind.FAILOVER) {
        throw new Refused(
            Message.of(
                "recovery.node-failed",
                "a {kind} of recovery plan '{plan}' was interrupted by the failure of node '{node}': complete it with 'quorate recovery {command} {plan}'",
                run.kind(),
                run.plan(),
                run.node(),
                run.completedBy()));
      }
      goals.putAll(run.goals());
    }
    return goals;
  }

  /**
   * Reserves the guests and starts the task.
   *
   * @param firstEnded called when the first phase has ended, in any way
   */
  Upid start(
      StoredPlan plan,
      RunState state,
      RunMachine.Phase first,
      Tasks tasks,
      UserId user,
      Runnable firstEnded)
      throws IOException {
    Map<GuestIdentity, RunningPlans.Goal> inherited = inheritance(state);
    for (RunGuest guest : state.guests) {
      Optional.ofNullable(inherited.get(guest.identity)).ifPresent(guest::inherit);
    }
    // The recovery drops a run that is still NEW, which would lose what it has inherited.
    RunningOperation record =
        journal.begin(
            KIND.of(subject(state.plan, state.id))
                .inPhase(name(inherited.isEmpty() ? RunMachine.Phase.NEW : first))
                .with(STATE, StoredJson.text(state)));
    Upid task = null;
    try {
      context.running().add(reservation(state));
      task =
          tasks.start(
              "recovery" + state.kind,
              state.plan.value(),
              user,
              log -> {
                try (record) {
                  record.update(operation -> operation.withTask(CurrentTask.upid()));
                  Execution execution = new Execution(record.operation(), plan, state, log, false);
                  execution.enter(first);
                  execution.drive(firstEnded);
                  record.finish();
                  execution.requirePassed();
                } finally {
                  firstEnded.run();
                }
              });
      return task;
    } finally {
      if (task == null) {
        record.close(); // the recovery removes the record and the reservation
      }
    }
  }

  Recovery.Outcome recover(Operation operation, Progress log)
      throws IOException, InterruptedException {
    if (context.members().get().isEmpty()) {
      return Recovery.Outcome.RETRY;
    }
    RunState state = StoredJson.read(operation.detail(STATE), RunState.class);
    RunMachine.Phase found =
        RunMachine.Phase.valueOf(operation.phase().toUpperCase(Locale.ROOT).replace('-', '_'));
    RunMachine.Phase next = RunMachine.next(found, RunMachine.Event.CRASHED);
    Optional<StoredPlan> plan = context.plans().find(state.plan);
    if (next != RunMachine.Phase.END && plan.isPresent() && context.running().contains(state.id)) {
      if (next != found) {
        state.fail(
            Message.of(
                "recovery.interrupted", "it was interrupted in the phase '{phase}'", name(found)));
      }
      Execution execution = new Execution(operation, plan.get(), state, log, true);
      execution.enter(next);
      execution.drive(() -> {});
    }
    context.running().remove(state.id);
    journal.remove(KIND, operation.subject());
    return Recovery.Outcome.DONE;
  }

  /** Ends this node's reservations that have no record, as after a restore of /etc/pve. */
  void dropOrphans() throws IOException {
    for (RunningPlans.Running run : context.running().all()) {
      if (run.node().equals(node) && journal.find(KIND, subject(run.plan(), run.id())).isEmpty()) {
        context.running().remove(run.id());
      }
    }
  }

  private final class Execution {
    private final Operation operation;
    private final Run run;

    /** As in the journal; changed only by {@link #enter}. */
    private RunMachine.Phase phase = RunMachine.Phase.NEW;

    Execution(
        Operation operation, StoredPlan plan, RunState state, Progress log, boolean recovering) {
      this.operation = operation;
      this.run = new Run(context, plan, state, log, recovering, this::save, sleeper);
    }

    synchronized void enter(RunMachine.Phase next) throws IOException {
      phase = next;
      write();
    }

    private synchronized void save() throws IOException {
      write();
      context.running().setGoals(run.state().id, run.state().goals());
    }

    private void write() throws IOException {
      journal.write(operation.inPhase(name(phase)).with(STATE, StoredJson.text(run.state())));
    }

    /** Returns at the end of the run; throws if the journal's recovery is to continue it. */
    void drive(Runnable phaseEnded) throws IOException, InterruptedException {
      while (phase != RunMachine.Phase.END) {
        if (!run.isCurrent()) {
          throw Run.displaced();
        }
        try {
          execute();
          enter(RunMachine.next(phase, RunMachine.Event.DONE));
        } catch (IOException | RuntimeException failure) {
          if (!failed(ErrorText.message(failure))) {
            throw new ExplainedIOException(
                Message.of(
                    "recovery.continues",
                    "{reason}. The {kind} continues in the background: see 'quorate operations'",
                    ErrorText.message(failure),
                    run.state().kind),
                failure);
          }
        } catch (InterruptedException stopped) {
          var unused = failed(Message.of("recovery.stopped", "its task was stopped"));
          run.log()
              .line("the " + run.state().kind + " is rolled back or completed in the background");
          throw stopped;
        }
        phaseEnded.run();
      }
    }

    /** Returns whether another phase follows. */
    private boolean failed(Message why) throws IOException {
      RunMachine.Phase next = RunMachine.next(phase, RunMachine.Event.FAILED);
      boolean onward = next != phase;
      if (phase == RunMachine.Phase.CLEAN_UP || phase == RunMachine.Phase.AWAIT) {
        run.log().warn(why.text()); // the guests' results are not affected
      } else if (onward) {
        run.state().fail(why);
        run.log().line("phase '" + name(phase) + "' failed: " + why);
      }
      enter(next);
      return onward;
    }

    private void execute() throws IOException, InterruptedException {
      switch (phase) {
        case COPY -> new TestSteps(run, networks).copy();
        case BOOT -> new TestSteps(run, networks).boot();
        case CLEAN_UP -> new TestSteps(run, networks).cleanUp();
        case PREPARE -> new SwitchoverSteps(run).prepare();
        case SHUT_DOWN -> new SwitchoverSteps(run).shutDown();
        case FINAL_SYNC -> new SwitchoverSteps(run).finalSync();
        case RELEASE -> new SwitchoverSteps(run).release();
        case HAND_OVER -> new SwitchoverSteps(run).handOver();
        case SETTLE -> new SwitchoverSteps(run).settle();
        case AWAIT -> new SwitchoverSteps(run).await();
        case ACQUIRE -> new TakeoverSteps(run).acquire();
        case ACTIVATE -> new TakeoverSteps(run).activate();
        case START -> new TakeoverSteps(run).start();
        case PROTECT -> new TakeoverSteps(run).protect();
        case REPORT -> report();
        case NEW, END -> {}
      }
    }

    private void report() throws IOException, InterruptedException {
      RunResult result = run.state().result(run.nowMs());
      context.results().addNewest(run.state().plan, result);
      for (RunGuest guest : run.state().guests) {
        run.log().line(guest + ": " + guest.result().summary());
        if (result.kind() != RunKind.TEST && !result.passed()) {
          run.claim(guest).ifPresent(claim -> run.log().line(guest + " " + location(claim)));
        }
      }
      context.running().remove(run.state().id);
      if (result.kind() == RunKind.TEST) {
        new PlanExchange(context).announceResults(run.plan());
      }
    }

    /** A run also fails if a guest has moved, and has not become ready. */
    private static String location(GuestOwnership.Claim claim) {
      return switch (claim.role()) {
        case OWNER -> "belongs to this cluster";
        case STANDBY, SUPERSEDED -> "belongs to remote '" + claim.remote() + "'";
        case RELEASED ->
            "waits until remote '" + claim.remote() + "' says whether it has accepted it";
      };
    }

    void requirePassed() throws IOException {
      RunResult result = run.state().result(run.nowMs());
      if (!result.passed()) {
        throw new ExplainedIOException(
            result
                .error()
                .map(why ->
                    Message.of(
                        "recovery.run-failed",
                        "the {kind} of recovery plan '{plan}' failed: {reason}",
                        result.kind(),
                        run.state().plan,
                        why))
                .orElseGet(() ->
                    Message.of(
                        "recovery.run-unknown",
                        "remote '{remote}' has accepted the guests, but has not reported whether they run: see 'quorate recovery show {plan}' there",
                        run.plan().remote(),
                        run.state().plan)));
      }
    }
  }
}
