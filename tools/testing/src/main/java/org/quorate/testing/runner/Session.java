package org.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.quorate.testing.report.Counts;
import org.quorate.testing.runner.RunningJob.Outcome;

/** Runs jobs until none is left or the budget is used up, and prints a line for each. */
final class Session {
  private static final Duration POLL = Duration.ofMillis(100);

  private static final int POLLS_PER_START = 10;

  /** Of the budget, for ending the jobs that overrun it. */
  private static final int ENDING_SECONDS = 30;

  /** A longer job also gets a line when it begins. */
  private static final int ANNOUNCED_SECONDS = 300;

  private static final int FAILURE_LINES = 30;
  private static final int LINE_WIDTH = 300;

  private final Path root;
  private final Path reports;
  private final Schedule schedule;
  private final Recorder recorder;
  private final long beganNs = System.nanoTime();
  private final double budgetSeconds;
  private final List<RunningJob> running = new CopyOnWriteArrayList<>();
  private int started;
  private long polls;

  /** Set when the JVM is told to end; a job that fails from then on has no verdict. */
  private boolean interrupted;

  /**
   * @param reports gets a directory for each suite
   */
  Session(Path root, Path reports, Schedule schedule, Recorder recorder, double budgetSeconds) {
    this.root = root;
    this.reports = reports;
    this.schedule = schedule;
    this.recorder = recorder;
    this.budgetSeconds = budgetSeconds;
  }

  /** Returns the units that have no result. */
  List<Unit> run(Plan plan) throws IOException, InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(this::interrupt));
    while (advance(plan) && secondsLeft() > 0) {
      Thread.sleep(POLL);
    }
    List<Unit> left = new ArrayList<>();
    if (isInterrupted()) {
      return left;
    }
    List<RunningJob> overrun = List.copyOf(running);
    interrupt();
    for (RunningJob job : overrun) {
      System.out.printf("  %-26s  %s%n", "ended by the budget", describe(job.job));
      left.addAll(job.unreported());
      job.discardUnfinishedReports();
    }
    left.addAll(plan.waiting());
    return left;
  }

  private synchronized boolean isInterrupted() {
    return interrupted;
  }

  private double secondsLeft() {
    return budgetSeconds - ENDING_SECONDS - (System.nanoTime() - beganNs) / 1e9;
  }

  /** Returns whether any job runs. */
  private synchronized boolean advance(Plan plan) throws IOException {
    if (interrupted) {
      return false;
    }
    for (RunningJob job : running) {
      recorder.record(job.poll());
      if (job.isOver()) {
        running.remove(job);
        plan.repeatAlone(job.suspects());
        print(job);
      }
    }
    if (running.isEmpty() || ++polls % POLLS_PER_START == 0) {
      startNext(plan);
    }
    return !running.isEmpty();
  }

  private void startNext(Plan plan) throws IOException {
    List<Schedule.Busy> busy =
        running.stream().map(job -> new Schedule.Busy(job.job, job.load())).toList();
    double left = secondsLeft();
    Optional<Job> next = schedule.next(plan.jobs(left / Schedule.MARGIN), busy, left);
    if (next.isPresent()) {
      plan.begin(next.get());
      if (next.get().seconds() > ANNOUNCED_SECONDS) {
        System.out.printf("  %-26s  %s%n", "begun", describe(next.get()));
      }
      running.add(new RunningJob(next.get(), root, directoryOf(next.get()), ++started));
    }
  }

  private synchronized void interrupt() {
    interrupted = true;
    running.forEach(job -> job.process.terminate());
    running.forEach(job -> job.process.close());
    running.clear();
  }

  private Path directoryOf(Job job) {
    Unit first = job.first();
    String name = job.units().size() == 1 ? first.name() : first.module();
    name = name.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
    return reports
        .resolve(first.suite().name())
        .resolve((started + 1) + "-" + name.substring(0, Math.min(name.length(), 48)));
  }

  private static String describe(Job job) {
    Unit first = job.first();
    return job.units().size() == 1
        ? first.key()
        : "%s: %d classes of %s %s"
            .formatted(
                first.suite().name(), job.units().size(), first.module(), first.step().label())
            .strip();
  }

  private void print(RunningJob job) throws IOException {
    List<Outcome> outcomes = job.outcomes();
    boolean ok = Counts.tally(job.reports).isPass();
    double wall = outcomes.stream().mapToDouble(outcome -> outcome.used().wall()).sum();
    double cpu =
        outcomes.stream().mapToDouble(outcome -> outcome.used().cpu().orElse(Double.NaN)).sum();
    System.out.printf(
        "  %-6s %5.0f s %5s s CPU  %s%n",
        ok ? "ok" : "FAILED", wall, Double.isNaN(cpu) ? "?" : Math.round(cpu), describe(job.job));
    if (ok) {
      return;
    }
    Path log = job.reports.resolve("output.log");
    if (job.process.exitCode().orElse(0) != 0) {
      List<String> lines = new String(Files.readAllBytes(log), UTF_8).lines().toList();
      for (String line : lines.subList(Math.max(0, lines.size() - FAILURE_LINES), lines.size())) {
        System.out.println("         | " + line.substring(0, Math.min(line.length(), LINE_WIDTH)));
      }
    }
    System.out.println("         see " + root.relativize(log));
  }
}
