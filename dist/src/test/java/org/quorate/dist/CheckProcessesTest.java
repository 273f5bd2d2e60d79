package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.dist.SmallCheckout.Ran;

/** How {@code ./check} prepares, follows and ends the steps of suites. */
class CheckProcessesTest {
  private SmallCheckout checkout;

  /** Each step runs target/NAME if that exists. */
  @BeforeEach
  void createCheckout(@TempDir Path directory) throws Exception {
    checkout = new SmallCheckout(directory);
    checkout.suites(
        """
        disks.lab all - lab lab
        disks.host all - host host
        """,
        """
        run() { echo "$1" >>target/calls; [ ! -e "target/$1" ] || . "target/$1"; }
        suite_disks_lab() { before run packages; script first run first; script second run second; }
        suite_disks_host() { before run packages; script host run host; }
        """);
    checkout.commit();
  }

  private Path calls() {
    return checkout.tree.resolve("target/calls");
  }

  @Test
  void aSuitesNameSelectsItsPartsWhichArePreparedOnceAndContinueAfterAFailure() throws Exception {
    checkout.write("target/first", "echo the reason; false; echo continued");

    Ran ran = checkout.run("./check --suite disks");

    assertThat(Files.readAllLines(calls()))
        .containsExactlyInAnyOrder("packages", "first", "second", "host");
    assertThat(ran.output())
        .containsPattern("FAILED .* disks.lab: first\n.*the reason\n +see target/check/disks.lab/")
        .endsWith("2 passed, 1 failed, 0 skipped\n");
    assertThat(ran.code()).isOne();
  }

  @Test
  void aFailedPreparationFailsTheRunAndGivesNoVerdict() throws Exception {
    checkout.write("target/packages", "false");

    Ran ran = checkout.run("./check --suite disks.host");

    assertThat(ran.output()).contains("preparing disks.host: exit code 1");
    assertThat(ran.code()).isOne();
    assertThat(checkout.run("./check --status").output()).endsWith("0 failed, 3 missing\n");
  }

  @Test
  void aKilledStepHasFailed() throws Exception {
    checkout.write("target/host", "kill -KILL $$");

    assertThat(checkout.run("./check --suite disks.host").code()).isOne();
    assertThat(checkout.run("./check --status").output()).contains("FAILED disks.host: host");
  }

  /** The runner is the step's parent, and ./check the leader of its process group. */
  @ParameterizedTest
  @ValueSource(strings = {"-INT -- -$check", "-KILL $check", "-KILL $CHECK_RUNNER"})
  void anInterruptedRunEndsItsStepsAndKeepsItsVerdicts(String kill) throws Exception {
    checkout.write(
        "target/second",
        """
        read -r _ _ _ check _ </proc/$CHECK_RUNNER/stat
        sleep 600 &
        echo $! >target/pid
        kill %s
        wait
        """
            .formatted(kill));

    assertThat(checkout.run("./check --suite disks.lab").code()).isNotZero();

    long pid = Long.parseLong(Files.readString(checkout.tree.resolve("target/pid")).strip());
    await().until(() -> ProcessHandle.of(pid).flatMap(sleep -> sleep.info().command()).isEmpty());
    assertThat(checkout.run("./check --status").output())
        .endsWith("1 current, 0 outdated, 0 failed, 2 missing\n");
  }
}
