package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;

/**
 * A task whose quorate-api is suspended with SIGSTOP in a named phase, because some phases are
 * shorter than injecting a fault takes. The task log, read after the suspension, proves the phase.
 */
final class HeldTask {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** Enough to halve the longest delay to zero and to aim at the phase's start several times. */
  private static final int AIMS_MAX = 15;

  private static final String API_PID = "$(cat /run/lab/quorate-api.pid)";

  /** Started in advance, so that only a pipe separates the log line from the signal. */
  private static final String SUSPEND =
      "set "
          + API_PID
          + "; read now; kill -STOP $1"
          + " && until grep -q '^State:.T' /proc/$1/status; do :; done";

  private static final String RESUME = "kill -CONT " + API_PID;

  private final TestLab lab;
  private final LabNode node;
  private final String upid;
  private final CompletableFuture<Command.Finished> command;

  private HeldTask(
      TestLab lab, LabNode node, String upid, CompletableFuture<Command.Finished> command) {
    this.lab = lab;
    this.node = node;
    this.upid = upid;
    this.command = command;
  }

  /** One fault in one task. */
  interface Injection {
    /** False when the phase was over before the delay: nothing was injected then. */
    boolean hitsAfter(int delayMs) throws Exception;
  }

  /**
   * Injects exactly one fault into the phase. A task that leaves the phase before the delay has
   * passed runs to its end undisturbed, and the next one is suspended after half the delay.
   */
  static void aim(TaskPhase phase, int delayMs, Injection injection) throws Exception {
    for (int aims = 0; aims < AIMS_MAX; aims++) {
      if (injection.hitsAfter(delayMs >> aims)) {
        return;
      }
    }
    throw new AssertionError("none of %d tasks was suspended in %s".formatted(AIMS_MAX, phase));
  }

  /**
   * Runs a command line and suspends its task {@code delayMs} after the phase began.
   *
   * @return empty when the phase was over by then; the task has succeeded in that case
   */
  static Optional<HeldTask> start(
      TestLab lab, LabNode node, String line, TaskPhase phase, int delayMs)
      throws IOException, InterruptedException {
    lab.run(node, "sh", "-c", "rm -f /var/log/pve/tasks/*/UPID*");
    List<String> argv = new ArrayList<>(lab.shell.enter(node));
    argv.addAll(List.of("sh", "-c", SUSPEND));
    Process suspender = new ProcessBuilder(argv).start();
    // Not in the common pool, which on two processors runs one thing at a time.
    CompletableFuture<Command.Finished> command =
        CompletableFuture.supplyAsync(
            lab.shell.command(node, "sh", "-c", line).within(LIMIT)::run,
            Thread::startVirtualThread);
    Path log;
    try {
      log = awaitPhase(lab.paths.disk(node).resolve("var/log/pve/tasks"), phase, command);
      Thread.sleep(delayMs);
      suspender.getOutputStream().close();
      assertThat(suspender.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("SIGSTOP").isTrue();
      assertThat(suspender.exitValue()).as("SIGSTOP").isZero();
    } finally {
      suspender.descendants().forEach(ProcessHandle::destroyForcibly);
    }
    HeldTask task = new HeldTask(lab, node, log.getFileName().toString(), command);
    String logged = Files.readString(log);
    if (!logged.contains(phase.nextLine) && !logged.contains("TASK ")) {
      return Optional.of(task);
    }
    lab.progress.say("%s was over after %d ms: no fault injected".formatted(phase, delayMs));
    task.resume();
    Command.Finished end = command.join();
    assertThat(end.ok()).as(end.explanation()).isTrue();
    return Optional.empty();
  }

  /** Returns the task's log as soon as it has the phase's first line. */
  private static Path awaitPhase(
      Path tasks, TaskPhase phase, CompletableFuture<Command.Finished> command)
      throws IOException, InterruptedException {
    Path log =
        await("the task's log")
            .atMost(LIMIT)
            .pollInterval(Duration.ofMillis(5))
            .until(() -> logBelow(tasks), found -> found.isPresent() || command.isDone())
            .orElseThrow(() -> new AssertionError(command.join().explanation()));
    while (true) {
      boolean ended = command.isDone();
      if (Files.readString(log).contains(phase.firstLine)) {
        return log;
      }
      if (ended) {
        throw new AssertionError("no phase " + phase + ": " + command.join().explanation());
      }
      Thread.sleep(1);
    }
  }

  private static Optional<Path> logBelow(Path tasks) {
    try (Stream<Path> files = Files.walk(tasks)) {
      return files.filter(file -> file.toString().matches(".*:qm(igrate|move):.*")).findFirst();
    } catch (IOException | UncheckedIOException changing) {
      return Optional.empty();
    }
  }

  /** Lets the daemon continue. */
  void resume() {
    lab.run(node, "sh", "-c", RESUME);
  }

  /** Lets the daemon continue once a request to stop the task waits in its socket. */
  void resumeWithStopRequest() {
    lab.run(
        node,
        "sh",
        "-c",
        """
        pvesh delete "$0" &
        until ss -xpH | awk '$4 > 0' | grep -q "pid=$!,"; do sleep 0.05; done
        %s && wait $!
        """
            .formatted(RESUME),
        "/nodes/" + node.name() + "/tasks/" + upid);
  }

  /** Waits for the command's end and returns its last line. */
  String lastLine() {
    Command.Finished end = command.join();
    assertThat(end.code()).as(end.explanation()).isNotEqualTo(Command.TIMED_OUT);
    return (end.out() + end.err()).strip().lines().reduce("", (earlier, last) -> last);
  }
}
