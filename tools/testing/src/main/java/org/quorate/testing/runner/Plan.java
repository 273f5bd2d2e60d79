package org.quorate.testing.runner;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The units that have not started, in their order. The short ones are joined into jobs. */
final class Plan {
  /** Until a script has been measured. */
  private static final int SCRIPT_SECONDS = 900;

  /** The start of Maven and a JVM is small beside this, and a budget can still be filled. */
  private static final int JOB_SECONDS_MAX = 240;

  /** Those that may share a job. */
  private record Group(Step step, String module, Standing standing) {}

  /** A job for each unit: what has failed, then what has never run, then the oldest. */
  private final Map<Unit, Job> singles = new LinkedHashMap<>();

  private final Set<Unit> started = new HashSet<>();

  /** Their job has ended before they reported, and any of them may be the cause. */
  private final Set<Unit> suspects = new HashSet<>();

  Plan(List<Unit> units, Verdicts verdicts, Function<Unit, Standing> standing) {
    units.stream()
        .map(unit -> alone(unit, standing.apply(unit), verdicts.of(unit)))
        .sorted(
            Comparator.comparing(Job::standing)
                .thenComparing(
                    job -> verdicts.of(job.first()).map(Verdict::time).orElse(Instant.MIN)))
        .forEach(job -> singles.put(job.first(), job));
  }

  List<Unit> waiting() {
    return singles.keySet().stream().filter(unit -> !started.contains(unit)).toList();
  }

  /** The waiting units; those that are joined take no longer than that. */
  List<Job> jobs(double secondsMax) {
    List<Job> jobs = new ArrayList<>();
    Map<Group, Integer> open = new HashMap<>();
    for (Unit unit : waiting()) {
      Job own = singles.get(unit);
      Group group = new Group(unit.step(), unit.module(), own.standing());
      Integer index = open.get(group);
      if (suspects.contains(unit)) {
        jobs.add(own);
      } else if (index != null
          && jobs.get(index).seconds() + own.seconds() <= Math.min(secondsMax, JOB_SECONDS_MAX)) {
        jobs.set(index, joined(jobs.get(index), own));
      } else {
        open.put(group, jobs.size());
        jobs.add(own);
      }
    }
    return jobs;
  }

  void begin(Job job) {
    started.addAll(job.units());
  }

  void repeatAlone(List<Unit> units) {
    units.forEach(started::remove);
    suspects.addAll(units);
  }

  private static Job alone(Unit unit, Standing standing, Optional<Verdict> verdict) {
    Kind kind = unit.suite().kind();
    double assumed = unit.isScript() ? SCRIPT_SECONDS : kind.assumedSeconds;
    // A failure may have come early, or after a long wait.
    Optional<Verdict> pass = verdict.filter(Verdict::passed);
    double seconds =
        pass.map(Verdict::wallSeconds)
            .orElseGet(() -> Math.max(assumed, verdict.map(Verdict::wallSeconds).orElse(0.0)));
    Optional<Double> load =
        pass.filter(measured -> measured.cpuSeconds().isPresent() && kind != Kind.ALONE)
            .map(measured -> measured.cpuSeconds().getAsDouble() / Math.max(0.1, seconds));
    return new Job(
        List.of(unit),
        standing,
        Math.max(0.1, seconds),
        load.orElse(kind.assumedLoad),
        load.isPresent());
  }

  private static Job joined(Job one, Job other) {
    List<Unit> units = new ArrayList<>(one.units());
    units.addAll(other.units());
    double seconds = one.seconds() + other.seconds();
    double load =
        one.load() * (one.seconds() / seconds) + other.load() * (other.seconds() / seconds);
    return new Job(units, one.standing(), seconds, load, one.measured() && other.measured());
  }
}
