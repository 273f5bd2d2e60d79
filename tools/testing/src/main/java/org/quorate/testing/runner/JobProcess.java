package org.quorate.testing.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The processes of a job, and their use of the processors. */
final class JobProcess {
  /** For scripts that remove their hosts and mounts. */
  private static final Duration CLEANUP_MAX = Duration.ofSeconds(25);

  /** For helpers that remove something after their parent has ended. */
  private static final Duration LEFTOVERS_MAX = Duration.ofSeconds(5);

  /** Longer than the start of a lab, which takes all processors for a moment. */
  private static final double LOAD_WINDOW_SECONDS = 60;

  /**
   * @param wall seconds since an arbitrary moment
   * @param cpu seconds since the job's start
   */
  record Sample(double wall, OptionalDouble cpu) {
    Sample minus(Sample earlier) {
      return new Sample(
          wall - earlier.wall,
          cpu.isPresent() && earlier.cpu.isPresent()
              ? OptionalDouble.of(cpu.getAsDouble() - earlier.cpu.getAsDouble())
              : OptionalDouble.empty());
    }
  }

  private final Process process;
  private final Optional<ControlGroup> group;
  private final Deque<Sample> recent = new ArrayDeque<>();
  private OptionalLong terminatedNs = OptionalLong.empty();

  JobProcess(Job job, Path root, Path reports, int number) throws IOException {
    long runner = ProcessHandle.current().pid();
    // The process ID alone is ambiguous beside a run in another PID namespace.
    group = ControlGroup.create("%d-%d-%x".formatted(runner, number, System.nanoTime()));
    Step step = job.first().step();
    // In a session of its own, autogroup scheduling gives each job the same weight.
    List<String> command = new ArrayList<>(List.of("setsid", "--wait", Catalog.STEPS, "run"));
    command.addAll(List.of(step.suite().name(), Integer.toString(step.number())));
    job.units().forEach(unit -> unit.source().ifPresent(command::add));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(root.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(reports.resolve("output.log").toFile());
    builder.environment().put("QUORATE_TEST_REPORTS", reports.toString());
    builder.environment().put("CHECK_RUNNER", Long.toString(runner));
    builder
        .environment()
        .put("CHECK_CGROUP", group.map(own -> own.directory().toString()).orElse(""));
    Files.createDirectories(reports);
    process = builder.start();
  }

  Sample sample() {
    Sample now =
        new Sample(
            System.nanoTime() / 1e9,
            group.map(ControlGroup::cpuSeconds).orElse(OptionalDouble.empty()));
    recent.addLast(now);
    while (now.wall - recent.getFirst().wall > LOAD_WINDOW_SECONDS + 2) {
      recent.removeFirst();
    }
    return now;
  }

  /** In processors; empty until the job has run for long enough. */
  OptionalDouble recentLoad() {
    Sample used = sample().minus(recent.getFirst());
    return used.wall < LOAD_WINDOW_SECONDS || used.cpu.isEmpty()
        ? OptionalDouble.empty()
        : OptionalDouble.of(used.cpu.getAsDouble() / used.wall);
  }

  /** Empty while it runs. */
  OptionalInt exitCode() {
    return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
  }

  /** Asks the job's processes to end. */
  void terminate() {
    terminatedNs = OptionalLong.of(System.nanoTime());
    processes().forEach(ProcessHandle::destroy);
  }

  /** Waits for them, and kills what is left. */
  void close() {
    awaitEnd(
        terminatedNs.isPresent()
            ? CLEANUP_MAX.minusNanos(System.nanoTime() - terminatedNs.getAsLong())
            : LEFTOVERS_MAX);
    for (int attempt = 0; attempt < 3 && !isGone(); attempt++) {
      processes().forEach(ProcessHandle::destroyForcibly);
      awaitEnd(Duration.ofSeconds(1));
    }
  }

  private void awaitEnd(Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!isGone() && System.nanoTime() < deadline) {
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }

  private boolean isGone() {
    return !process.isAlive() && group.map(ControlGroup::remove).orElse(true);
  }

  private List<ProcessHandle> processes() {
    return Stream.of(
            Stream.of(process.toHandle()),
            process.descendants(),
            group.stream().flatMap(own -> own.processes().stream()))
        .flatMap(handles -> handles)
        .distinct()
        .toList();
  }
}
