package org.quorate.lab.nemesis.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.quorate.lab.report.LabFailure;

/**
 * The faults of a run, as a function of its seed. Each occurs once before any occurs again.
 *
 * @param seconds the duration of every fault; empty for random ones
 * @param target the role of every faulty node; empty for random ones
 */
public record Schedule(
    long seed, List<Fault> faults, Optional<Integer> seconds, Optional<Target> target) {
  /** Longer than a node keeps its guests without a lock refresh, also with a QDevice. */
  static final int LONG_SECONDS = 30;

  /** After a shorter outage, a node that returns late looks like the only one that has failed. */
  private static final int OUTAGE_MIN_SECONDS = 15;

  /** Half of the faults are long; the others end within the lease, or just as it expires. */
  private static final List<Range> DURATIONS =
      List.of(new Range(1, 4), new Range(5, 25), new Range(LONG_SECONDS, 35), new Range(35, 45));

  private record Range(int min, int max) {}

  /** Keeps its own copy of the faults, and refuses an empty schedule. */
  public Schedule {
    faults = List.copyOf(faults);
    if (faults.isEmpty() || seconds.orElse(1) < 1) {
      throw new LabFailure("The nemesis needs at least one fault, of at least 1 second.");
    }
  }

  /**
   * One fault.
   *
   * @param seconds its duration; 0 for a crash
   * @param choice a random number, not negative, for the fault's details
   */
  record Step(Fault fault, int seconds, Target target, int choice) {
    /** Whether the fault is kept up until all guests run. */
    boolean isLong() {
      return seconds >= LONG_SECONDS && !fault.isOutage();
    }
  }

  /** The fault of a round; the first is 1. */
  Step step(int round) {
    Random random = new Random(seed);
    List<Step> steps = new ArrayList<>();
    while (steps.size() < round) {
      List<Fault> shuffled = new ArrayList<>(faults);
      Collections.shuffle(shuffled, random);
      shuffled.forEach(fault -> steps.add(draw(fault, random)));
    }
    return steps.get(round - 1);
  }

  private Step draw(Fault fault, Random random) {
    Range range = DURATIONS.get(random.nextInt(DURATIONS.size()));
    int duration = random.nextInt(range.min(), range.max() + 1);
    Target role = Target.values()[random.nextInt(Target.values().length)];
    int shortest = fault.isOutage() ? OUTAGE_MIN_SECONDS : 1;
    return new Step(
        fault,
        fault.lasts() ? Math.max(shortest, seconds.orElse(duration)) : 0,
        target.orElse(role),
        random.nextInt(Integer.MAX_VALUE));
  }

  /** The options that repeat the first rounds of this schedule. */
  String options(int rounds) {
    String names = faults.stream().map(Fault::toString).collect(Collectors.joining(","));
    return "--seed %d --rounds %d".formatted(seed, rounds)
        + (faults.equals(List.of(Fault.values())) ? "" : " --faults " + names)
        + seconds.map(fixed -> " --seconds " + fixed).orElse("")
        + target.map(fixed -> " --target " + fixed).orElse("");
  }
}
