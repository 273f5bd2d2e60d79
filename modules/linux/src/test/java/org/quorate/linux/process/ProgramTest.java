package org.quorate.linux.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.io.ReadLimit;

class ProgramTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private static Program.Result shell(String script, String input) throws Exception {
    return Program.run(List.of("sh", "-c", script), input, LIMIT);
  }

  @Test
  void bothOutputsAndTheExitCodeComeWhole() throws Exception {
    assertThat(shell("echo said; echo complained >&2; exit 3", ""))
        .isEqualTo(new Program.Result(3, "said\n", "complained"));
  }

  @Test
  void aChildThatHoldsThePipesOpenHidesNothing() throws Exception {
    assertThat(shell("sleep 5 & echo said", "").output()).isEqualTo("said\n");
  }

  @Test
  void moreThanAPipeHoldsPassesInBothDirections() throws Exception {
    String input = "0123456789abcdef".repeat(20_000);
    assertThat(shell("cat", input).output()).isEqualTo(input);
    assertThat(shell("head -c 3000000 /dev/zero", "").output().length()).isEqualTo(3_000_000);
  }

  @Test
  void linesArePassedOnWithoutCountingTowardsTheOutputLimit() throws Exception {
    List<String> lines = new ArrayList<>();
    String script = "seq 500000; printf 'a\\r\\n\\n%05000d' 0";
    Program.Result result =
        Program.of(List.of("sh", "-c", script))
            .outputLimit(new ReadLimit(3 << 20))
            .lines(lines::add)
            .run(LIMIT);
    assertThat(result.output()).isEmpty();
    assertThat(lines).hasSize(500_003).endsWith("500000", "a", "0".repeat(4096), "0".repeat(904));
  }

  @Test
  void outputIsNeverTruncatedSilently() throws Exception {
    assertThatThrownBy(() -> shell("head -c " + (Program.MAX_OUTPUT_BYTES + 1) + " /dev/zero", ""))
        .isInstanceOf(IOException.class)
        .hasMessage("the output of 'sh' exceeds the limit of 64 MiB");
    assertThat(shell("yes | head -c 2000000 >&2", "").errors()).endsWith("[truncated]");
  }

  @Test
  void aProgramWithoutALimitRunsToItsEnd() throws Exception {
    assertThat(Program.run(List.of("sleep", "0.1"), Program.NO_LIMIT).exitCode()).isZero();
  }

  @Test
  void timeSpentWaitingForAProcessorDoesNotCountTowardsTheLimit() {
    // Four processes share one processor, so each waits for at least three quarters of the time.
    String script =
        """
        cpu=$(taskset -cp $$ | sed 's/.*[ ,-]//')
        for i in 1 2 3 4; do taskset -c "$cpu" timeout 20 sha256sum /dev/zero & done
        wait; sleep 600\
        """;
    Duration limit = Duration.ofMillis(400);
    long start = System.nanoTime();
    assertThatThrownBy(() -> Program.run(List.of("sh", "-c", script), limit))
        .isInstanceOf(Program.TimedOut.class);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(limit.multipliedBy(2));
  }

  @Test
  void inputThatNobodyReadsIsNoFailure() throws Exception {
    assertThat(shell("exit 0", "x".repeat(200_000)).exitCode()).isZero();
  }

  @Test
  void whatDoesNotEndInTimeIsEndedAndNamed() {
    assertThatThrownBy(() -> Program.run(List.of("sleep", "60"), Duration.ofMillis(50)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("'sleep' timed out after");
  }

  @Test
  void optionsSetTheEnvironmentAndMergeTheOutputs() throws Exception {
    Program program = Program.of(List.of("sh", "-c", "echo $LC_ALL; echo $NAME >&2"));
    assertThat(program.environment("NAME", "a b").mergeErrors().run(LIMIT))
        .isEqualTo(new Program.Result(0, "C\na b\n", ""));
  }

  @Test
  void theOutputLimitCanBeLowered() {
    Program program = Program.of(List.of("head", "-c", "1025", "/dev/zero"));
    assertThatThrownBy(() -> program.outputLimit(ReadLimit.kibibytes(1)).run(LIMIT))
        .hasMessage("the output of 'head' exceeds the limit of 1 KiB");
  }

  @Test
  void anInterruptKillsTheProgram() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> Program.run(List.of("sleep", "613"), Program.NO_LIMIT))
        .isInstanceOf(InterruptedException.class);
    assertThat(
            ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").endsWith("sleep 613")))
        .allSatisfy(child -> assertThat(child.onExit()).succeedsWithin(LIMIT));
  }

  /** The child of a script that was aborted while it waited for that child. */
  private static ProcessHandle childOfAbortedScript(String child, UnaryOperator<Program> options) {
    List<ProcessHandle> children = new ArrayList<>();
    Program script =
        Program.of(List.of("sh", "-c", child + " & echo $!; wait"))
            .lines(pid -> {
              children.add(ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
              Thread.currentThread().interrupt();
            });
    assertThatThrownBy(() -> options.apply(script).run(LIMIT))
        .isInstanceOf(InterruptedException.class);
    return children.getFirst();
  }

  @Test
  @Timeout(30)
  void aKilledProgramLeavesNoDescendants() throws InterruptedException {
    HostProcess child = HostProcess.of(childOfAbortedScript("sleep 90", program -> program).pid());
    while (!child.ended()) {
      Thread.sleep(20);
    }
  }

  @Test
  @Timeout(60)
  void sparedDescendantsFinishTheirWork(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("work");
    ProcessHandle child =
        childOfAbortedScript(
            "until rm '" + file + "' 2>/dev/null; do sleep 0.05; done", Program::spareDescendants);
    Files.createFile(file);
    while (!HostProcess.of(child.pid()).ended()) {
      Thread.sleep(20);
    }
    assertThat(file).doesNotExist();
  }

  @Test
  void aMissingProgramIsToldByItsType() {
    assertThatThrownBy(() -> Program.run(List.of("/nonexistent/tool"), LIMIT))
        .isInstanceOf(Program.NotStarted.class)
        .hasMessageContaining("/nonexistent/tool");
  }
}
