package org.quorate.simulator.update;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.quorate.update.NodeProgress;
import org.quorate.update.NodeProgress.Step;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateMachine;
import org.quorate.update.UpdateOptions;
import org.quorate.update.UpdateRun;
import org.quorate.update.UpdateRun.State;

/** One seed: a rolling update under faults, which the administrator ends after they are healed. */
public final class Run {
  private static final int TIMEOUT_MINUTES = 5;

  /** Longer than a boot followed by a guest's shutdown and start. */
  private static final long QUIET_MS = 12 * 60_000;

  private static final long LIMIT_MS = 4 * 3_600_000;

  /** {@link UpdateMachine#step}, or a broken variant of it. */
  interface Machine {
    UpdateMachine.Result step(UpdateRun run, UpdateFacts facts, long nowMs);
  }

  /**
   * The result of a seed.
   *
   * @param violation the violated invariant and the details; empty if none
   * @param settledMs from healing until the run had ended permanently
   */
  public record Report(
      long seed,
      Optional<String> violation,
      Map<String, Long> checks,
      Map<String, Long> faults,
      State state,
      long settledMs) {
    public String replay() {
      return "./quorate simulate update --seed " + seed + " --trace";
    }
  }

  private final World world;
  private final UpdateOptions options;
  private final Map<String, Long> faults = new TreeMap<>();

  private Run(long seed, Machine machine, Consumer<String> trace) {
    // The first numbers of neighboring seeds are similar.
    Random random = new Random(new Random(seed).nextLong());
    world = new World(random, machine, trace);
    boolean packages = random.nextInt(5) > 0;
    options =
        new UpdateOptions(
            packages,
            "",
            packages
                ? world.any(List.of(UpdateOptions.Reboot.values()))
                : UpdateOptions.Reboot.ALWAYS,
            random.nextBoolean(),
            Set.of(),
            TIMEOUT_MINUTES);
    world.populate(options.stopGuests());
  }

  public static Report of(long seed, Consumer<String> trace) {
    return of(seed, UpdateMachine::step, trace);
  }

  static Report of(long seed, Machine machine, Consumer<String> trace) {
    Run run = new Run(seed, machine, trace);
    run.begin(Optional.empty());
    run.disturb();
    long healedMs = run.world.nowMs;
    long endMs = run.finish();
    Invariants invariants = run.world.invariants;
    return new Report(
        seed,
        invariants.violation,
        invariants.checks,
        run.faults,
        run.world.run().state(),
        endMs - healedMs);
  }

  private void begin(Optional<UpdateRun> previous) {
    world.store(
        UpdateRun.begin(
            Long.toString(world.nowMs),
            options,
            world.any(world.hosts).name,
            world.hosts.stream().map(host -> host.name).toList(),
            world.nowMs,
            previous));
  }

  /** Each seed has its own few kinds of faults, so that one kind does not hide the others. */
  private void disturb() {
    List<Fault> kinds = new ArrayList<>();
    for (int left = world.random.nextInt(7); left > 0; left--) {
      kinds.add(world.any(List.of(Fault.values())));
    }
    long endMs = kinds.isEmpty() ? 0 : world.after(60, 2400);
    int ticksPerFault = world.random.nextInt(5, 100);
    Optional<Step> last = Optional.empty();
    while (world.nowMs < endMs && world.invariants.violation.isEmpty()) {
      // The moment after a change of step is the most sensitive.
      Optional<Step> step = world.run().current().map(NodeProgress::step);
      int odds = step.equals(last) ? ticksPerFault : 4;
      last = step;
      if (world.random.nextInt(odds) == 0) {
        Fault fault = world.any(kinds);
        faults.merge(fault.name(), 1L, Long::sum);
        fault.inject(world);
      } else if (world.run().state().hasEnded()
          && world.run().state() != State.DONE
          && world.isQuorate()
          && world.random.nextInt(200) == 0) {
        begin(Optional.of(world.run()));
      }
      world.tick();
    }
    world.log("healed");
    world.heal();
  }

  /** Returns when the run ended permanently. */
  private long finish() {
    long endMs = awaitEnd();
    if (faults.isEmpty()) {
      world.invariants.afterRunWithoutFaults();
    } else if (world.run().state() == State.FAILED) {
      switch (world.random.nextInt(3)) {
        case 0 -> world.store(world.run().resumed(world.nowMs));
        case 1 -> world.store(world.run().aborted(world.nowMs));
        default -> begin(Optional.of(world.run()));
      }
      endMs = awaitEnd();
    }
    world.invariants.require(
        "EndsAfterHealing",
        world.run().isSettled() && world.run().state() != State.FAILED,
        world::run);
    return endMs;
  }

  private long awaitEnd() {
    if (world.run().state() == State.PAUSED) {
      world.store(world.run().resumed(world.nowMs));
    }
    tickWhile(world.nowMs + LIMIT_MS, run -> !run.state().hasEnded());
    long endMs = world.nowMs;
    tickWhile(endMs + QUIET_MS, run -> !run.isSettled());
    tickWhile(world.after(90, 90), _ -> true); // for the tasks that are still running
    world.invariants.afterEnd();
    return endMs;
  }

  private void tickWhile(long untilMs, Predicate<UpdateRun> condition) {
    while (world.nowMs < untilMs
        && world.invariants.violation.isEmpty()
        && condition.test(world.run())) {
      world.tick();
    }
  }
}
