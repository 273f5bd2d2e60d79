package org.quorate.api.storagemodel;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.api.ApiException;

/** Runs commands on a fresh cluster, and checks the model after each. */
final class Sequence {
  /** How long the daemons may take to clean up after a fault; they poll every 10 s. */
  static final Duration AFTER_FAULT =
      Duration.ofSeconds(Long.getLong("quorate.model.patience", 90));

  /** The same without a fault, when only the end of a migration is still in progress. */
  private static final Duration AFTER_SUCCESS = AFTER_FAULT.dividedBy(6);

  /** The transcript shows the time of steps that take longer. */
  private static final Duration SLOW_STEP = Duration.ofSeconds(3);

  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);
  private static final List<Integer> FREE_KIB = List.of(0, 64, 256, 512, 1024);

  /**
   * @param commands those that were applicable, up to the one that failed
   */
  record Result(
      List<Command> commands,
      List<String> transcript,
      List<String> lastLog,
      Optional<Invariant.Violation> violation) {
    String report(String subject, String replay) {
      List<String> lines = new ArrayList<>();
      lines.add(
          subject
              + violation
                  .map(one -> " breaks " + one.getMessage())
                  .orElse(" did not run all its commands"));
      transcript.forEach(line -> lines.add("    " + line));
      lastLog.forEach(line -> lines.add("      | " + line));
      lines.add("  replay with: " + replay);
      return String.join("\n", lines);
    }
  }

  private final TestCluster cluster;
  private final Statistics statistics;
  private final List<Command> executed = new ArrayList<>();
  private final List<String> transcript = new ArrayList<>();
  private Model model = new Model();
  private Observation seen;
  private int writes;

  Sequence(TestCluster cluster, Statistics statistics) {
    this.cluster = cluster;
    this.statistics = statistics;
  }

  /** The guests' configurations and where they run, which decide what a command has to do. */
  List<Object> situation() {
    return List.of(seen.guests(), seen.instances().values().stream().map(Map::keySet).toList());
  }

  Model model() {
    return model;
  }

  /** Runs the applicable commands, at most {@code steps} of them. */
  static Result run(Settings settings, Iterator<Command> commands, Statistics statistics)
      throws Exception {
    try (TestCluster cluster = TestCluster.started(settings)) {
      return new Sequence(cluster, statistics).result(commands, settings.steps());
    }
  }

  private Result result(Iterator<Command> commands, int steps) throws InterruptedException {
    Optional<Invariant.Violation> violation = run(commands, steps);
    return new Result(executed, transcript, cluster.takeLog(), violation);
  }

  Result result(List<Command> commands) throws InterruptedException {
    return result(commands.iterator(), Integer.MAX_VALUE);
  }

  Optional<Invariant.Violation> run(Iterator<Command> commands, int steps)
      throws InterruptedException {
    try {
      seen = seen == null ? Observation.of(cluster) : seen;
      while (executed.size() < steps && commands.hasNext()) {
        Command command = commands.next();
        Optional<Plan> plan = command.operation().planner.apply(context(command));
        if (plan.isPresent()) {
          executed.add(command);
          long began = System.nanoTime();
          step(command, plan.get());
          cluster.clocks().commandEnded();
          Duration took = Duration.ofNanos(System.nanoTime() - began);
          if (took.compareTo(SLOW_STEP) > 0) {
            annotate(took.toSeconds() + " s");
          }
          statistics.count(Invariant.PROGRESS, "checked");
        }
      }
      return Optional.empty();
    } catch (Invariant.Violation violation) {
      return Optional.of(violation);
    } catch (IOException | RuntimeException stuck) {
      String where = stuck + " at " + Stream.of(stuck.getStackTrace()).limit(4).toList();
      return Optional.of(new Invariant.Violation(Invariant.PROGRESS, where));
    }
  }

  private Context context(Command command) {
    return new Context(command, cluster, model, seen, writes % 255 + 1);
  }

  private void step(Command command, Plan plan) throws IOException, InterruptedException {
    Context context = context(command);
    writes++;
    cluster.takeLog();
    transcript.add(plan.node + ": " + plan.text);
    Fault fault = plan.faults.contains(command.fault()) ? command.fault() : Fault.NONE;
    Optional<String> failure;
    SecondAdministrator second = new SecondAdministrator(context, plan);
    Optional<String> struck = inject(context, plan, fault, second);
    try {
      failure = attempt(plan);
      cluster.faults().awaitTarget();
    } finally {
      if (!cluster.faults().disarm() && !isStorageFault(fault)) {
        struck = Optional.empty();
      }
      if (struck.isPresent() && isStorageFault(fault)) {
        plan.destination.orElseThrow().heal();
      }
    }
    struck.ifPresent(this::annotate);
    if (struck.isPresent() && !cluster.faults().points().isEmpty()) {
      annotate("after " + cluster.faults().points().getLast());
    }
    struck.ifPresent(any -> statistics.count(fault, "struck"));
    failure.ifPresent(message -> annotate("failed: " + message));
    if (fault == Fault.SECOND_ADMINISTRATOR && struck.isPresent() && second.given().isPresent()) {
      settleBoth(command, new Attempt(plan, failure, false), second.given().get());
      return;
    }
    boolean written = fault == Fault.CONCURRENT_WRITE && struck.isPresent();
    if (Instrumented.isActive() && cluster.isOn(plan.node) && cluster.daemon(plan.node).isDead()) {
      checkSavedMemory(plan.node, command.vmid());
      written = plan.faults.contains(Fault.CONCURRENT_WRITE) && writeConcurrently(context);
      if (written) {
        annotate(context.randomWrite("scsi0") + " to scsi0 before the restart");
      }
    }
    for (String node : TestCluster.NODES) {
      cluster.restartIfKilled(node);
    }

    boolean harmless =
        fault == Fault.CONCURRENT_WRITE
            || fault == Fault.CLOCK_AHEAD
            || fault == Fault.WRONG_CLOCK
            || fault == Fault.SECOND_ADMINISTRATOR
            || fault == Fault.CONCURRENT_COLLECTION;
    boolean faulty = struck.isPresent() && !harmless;
    String outcome = failure.isEmpty() ? "done" : faulty ? "interrupted" : "refused";
    statistics.count(command.operation(), outcome);
    if (!plan.variant.isEmpty()) {
      statistics.count(command.operation() + "/" + plan.variant, outcome);
    }
    checkOutcome(plan, failure, faulty);
    Model before = model.copy();
    if (written) {
      context.change(guest -> guest.write("scsi0", context.randomWrite("scsi0"))).accept(before);
    }
    DatastoreBackups.note(before, command, faulty || failure.isPresent());
    List<Model> legal = new Attempt(plan, failure, faulty).outcomes(before);
    if (faulty) {
      awaitRecoveries();
    }
    if (faulty && failure.isPresent() && plan.needsRepeat.test(Observation.of(cluster))) {
      annotate("repeated: " + attempt(plan).orElse("done"));
    }

    if (plan.allowsLoss.test(faulty)) {
      annotate("a loss was announced");
      legal.add(new Attempt(plan, Optional.empty(), false).outcomes(before).getFirst());
      plan.loss.accept(legal.getLast());
    }
    settle(legal, faulty || cluster.ha().isPresent() ? AFTER_FAULT : AFTER_SUCCESS);
    if (!faulty) {
      plan.postcondition.accept(seen, statistics);
    }
    if (failure.isEmpty()) {
      fillNewDisks(command, plan);
    }
  }

  /** Either command may be refused. Those that succeeded must have taken effect in some order. */
  private void settleBoth(Command command, Attempt first, SecondAdministrator.Given given)
      throws IOException, InterruptedException {
    Attempt second = given.attempt();
    transcript.add("  meanwhile " + second.plan().node + ": " + second.plan().text);
    second.failure().ifPresent(message -> annotate("failed: " + message));
    statistics.count(command.operation(), first.failure().isEmpty() ? "done" : "refused");
    statistics.count(
        "MEANWHILE/" + given.command().operation(),
        second.failure().isEmpty() ? "done" : "refused");
    awaitRecoveries();
    if (second.faulty()
        && second.failure().isPresent()
        && second.plan().needsRepeat.test(Observation.of(cluster))) {
      annotate("repeated: " + attempt(second.plan()).orElse("done"));
    }
    Model before = model.copy();
    DatastoreBackups.note(before, command, true);
    List<Model> legal = first.outcomes(before, second);

    settle(legal, first.failure().or(second::failure).isPresent() ? AFTER_FAULT : AFTER_SUCCESS);
    for (Model other : legal) {
      if (violation(other).isEmpty()) {
        model.doubt(other);
      }
    }
    if (first.failure().isEmpty()) {
      fillNewDisks(command, first.plan());
    }
    if (second.failure().isEmpty()) {
      fillNewDisks(given.command(), second.plan());
    }
  }

  /** This cannot wait for the recovery: the guest may write and power off before it. */
  private void checkSavedMemory(String node, int vmid) throws IOException, InterruptedException {
    GuestFile file = Observation.guests(cluster).get(vmid);
    Optional<RunningGuest> qemu = cluster.qemu(node, vmid);
    if (file != null && file.isHibernated() && qemu.isPresent()) {
      statistics.require(
          Invariant.MEMORY,
          !qemu.get().isRunning(),
          "VM %d runs, but its next start would load the older memory in %s",
          vmid,
          file.values().get("vmstate"));
    }
  }

  private void awaitRecoveries() throws InterruptedException {
    long end = System.nanoTime() + AFTER_FAULT.toNanos();
    for (String node : cluster.nodesOn()) {
      while (Instrumented.isActive()
          && !cluster.daemon(node).recover()
          && System.nanoTime() < end) {
        Thread.sleep(50);
      }
    }
  }

  private static boolean isStorageFault(Fault fault) {
    return fault == Fault.FULL_STORAGE || fault == Fault.WRITE_ERRORS;
  }

  /** Sets the fault up, and returns its description if it can strike. */
  private Optional<String> inject(
      Context context, Plan plan, Fault fault, SecondAdministrator second) throws IOException {
    Command command = context.command();
    boolean kills = fault == Fault.KILLED_DAEMON || fault == Fault.KILLED_PEER;
    boolean collects = fault == Fault.CONCURRENT_COLLECTION;
    int density = (kills || collects) && Instrumented.isActive() ? 4 : 1;
    int checkpoints =
        switch (fault) {
          case SECOND_ADMINISTRATOR ->
              command.chance("early", 20) ? 1 : SecondAdministrator.points(context);
          case LOCK_TIMEOUT -> command.chance("early", 60) ? 1 : 3;
          default -> density * (command.chance("early", 50) ? 3 : 14);
        };
    int checkpoint = command.choose("checkpoint", checkpoints);
    String point = command.script().map(Command.Script::point).orElse("");
    int kib = command.pick("free", FREE_KIB);
    cluster
        .faults()
        .arm(
            fault,
            plan.node,
            checkpoint,
            point,
            () ->
                switch (fault) {
                  case CONCURRENT_COLLECTION -> collectConcurrently(plan);
                  case SECOND_ADMINISTRATOR -> second.act();
                  default -> writeConcurrently(context);
                });
    return switch (fault) {
      case NONE -> Optional.empty();
      case FULL_STORAGE ->
          plan.destination.orElseThrow().fill(kib)
              ? Optional.of("target storage full but for " + kib + " KiB")
              : Optional.empty();
      case WRITE_ERRORS ->
          plan.destination.orElseThrow().failWrites(kib)
              ? Optional.of("write errors on the target storage after " + kib + " KiB")
              : Optional.empty();
      case KILLED_DAEMON, KILLED_PEER, UNREACHABLE_PEER, CONCURRENT_COLLECTION ->
          Optional.of(fault + (point.isEmpty() ? " at checkpoint " + checkpoint : ""));
      case SECOND_ADMINISTRATOR -> Optional.of("held");
      case LOCK_TIMEOUT -> Optional.of("lock timeout");
      case WRONG_CLOCK -> Optional.of(cluster.clocks().setWrong(command, plan.node));
      case CLOCK_AHEAD ->
          Optional.of("clock " + FaultInjector.CLOCK_ERROR.toDays() + " days ahead");
      case CONCURRENT_WRITE ->
          Optional.of(context.randomWrite("scsi0") + " to scsi0 at checkpoint " + checkpoint);
    };
  }

  private static boolean collectConcurrently(Plan plan) {
    try {
      plan.collection.run();
      return true;
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  private boolean writeConcurrently(Context context) {
    Optional<RunningGuest> qemu = cluster.qemu(context.guest().node, context.vmid());
    try {
      if (qemu.isEmpty() || !qemu.get().canWrite()) {
        return false;
      }
    } catch (IOException | InterruptedException monitorInUse) {
      return false;
    }
    try {
      qemu.get().write("scsi0", context.randomWrite("scsi0"));
      return true;
    } catch (IOException | InterruptedException failed) {
      throw new IllegalStateException(failed);
    }
  }

  /** Runs the plan's action, and returns why it failed. */
  static Optional<String> attempt(Plan plan) throws IOException, InterruptedException {
    try {
      plan.action.run();
      return Optional.empty();
    } catch (ApiException failed) {
      String errors = failed.errors().isEmpty() ? "" : " " + failed.errors();
      return Optional.of((failed.sentence() + errors).strip().replace('\n', ' '));
    }
  }

  private void annotate(String note) {
    transcript.add(transcript.removeLast() + "  # " + note);
  }

  private void checkOutcome(Plan plan, Optional<String> failure, boolean faulty) {
    if (plan.expectation == Plan.Expectation.SUCCESS && !faulty) {
      statistics.require(Invariant.MUST_SUCCEED, failure.isEmpty(), "%s", failure.orElse(""));
    }
    if (plan.expectation == Plan.Expectation.REFUSAL) {
      statistics.require(Invariant.MUST_REFUSE, failure.isPresent(), "%s succeeded", plan.text);
    }
  }

  /** Waits until the cluster is in one of the legal states, which becomes the model. */
  private void settle(List<Model> legal, Duration limit) throws IOException, InterruptedException {
    if (legal.isEmpty()) {
      throw new Invariant.Violation(
          Invariant.MUST_REFUSE, "a command has reported a success that it cannot have had");
    }
    if (cluster.ha().isPresent()) {
      cluster.ha().get().await("finish its tasks", _ -> true);
    }
    // A target applies a sync in the background, and an open volume would get in its way.
    for (String node : cluster.nodesOn()) {
      cluster.daemon(node).drain(Host.LIMIT);
    }
    long end = System.nanoTime() + limit.toNanos();
    for (long pauseMs = 20; true; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE.toMillis())) {
      boolean lastTry = System.nanoTime() > end;
      cluster.maintain();
      seen = Observation.of(cluster);
      List<Invariant.Violation> violations = new ArrayList<>();
      for (Model candidate :
          legal.stream().sorted(Comparator.comparing(this::lacksSnapshot)).toList()) {
        Optional<Invariant.Violation> violation = violation(candidate);
        if (violation.isEmpty()) {
          model = recorded(candidate);
          return;
        }
        violations.add(violation.get());
      }
      if (lastTry) {
        // The candidate that passed the most checks gives the best diagnosis.
        throw Collections.max(violations, Comparator.comparing(one -> one.invariant));
      }
      Thread.sleep(pauseMs);
      awaitRecoveries();
    }
  }

  private Model recorded(Model candidate) {
    Model recorded = candidate.copy();
    recorded.record(seen);
    return recorded;
  }

  private Optional<Invariant.Violation> violation(Model candidate)
      throws IOException, InterruptedException {
    Model recorded = recorded(candidate);
    try {
      new Checker(recorded, seen, statistics).check();
      if (cluster.ha().isPresent()) {
        cluster.ha().get().checker.check(recorded, statistics);
      }
      return Optional.empty();
    } catch (Invariant.Violation violation) {
      return Optional.of(violation);
    }
  }

  /** The checker tolerates further snapshots, so a candidate that has them all is tried first. */
  private boolean lacksSnapshot(Model candidate) {
    return seen.guests().values().stream()
        .filter(file -> candidate.guests.containsKey(file.vmid()))
        .anyMatch(file ->
            !candidate.guests.get(file.vmid()).snapshots.keySet().containsAll(file.snapshots()));
  }

  private void fillNewDisks(Command command, Plan plan) throws IOException, InterruptedException {
    for (String key : plan.newDisks) {
      Context context = context(command);
      if (!context.isRegular() || !context.guest().disks.containsKey(key)) {
        continue; // a concurrent command has taken it away
      }
      writes++;
      Plan write = DiskOperations.write(context, key, new Content.Write(context.pattern(), 0, 12));
      annotate("%s: 0x%02x".formatted(key, context.pattern()));
      write.action.run();
      write.effect.accept(model);
    }
    if (!plan.newDisks.isEmpty()) {
      settle(List.of(model), AFTER_SUCCESS);
    }
  }
}
