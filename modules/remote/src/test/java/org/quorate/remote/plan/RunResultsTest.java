package org.quorate.remote.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.VmId;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.GuestIdentity;

class RunResultsTest {
  private static final PlanName PLAN = new PlanName("web");
  private static final GuestIdentity GUEST = new GuestIdentity("00000000000000a1");

  private RunResults results;

  @BeforeEach
  void open(@TempDir Path root) {
    results =
        new RunResults(new RecoveryFiles(new Tree(root, Tree.LIMIT), (_, edit) -> edit.call()));
  }

  private static RunResult run(String id, RunKind kind, RunResult.Outcome outcome, long started) {
    GuestResult guest =
        new GuestResult(
            GUEST,
            new VmId(100),
            "db",
            GuestResult.State.READY,
            Optional.of(4200L),
            Optional.of(30L),
            Optional.of(StoredPlans.missing(PLAN).message()));
    return new RunResult(
        id, kind, outcome, true, started, 5000, Optional.empty(), Optional.empty(), List.of(guest));
  }

  @Test
  void theLastRunOfEachKindAndTheLastSuccessfulTestAreKept() throws IOException {
    RunResult passed = run("b", RunKind.TEST, RunResult.Outcome.OK, 20);
    RunResult failover = run("c", RunKind.FAILOVER, RunResult.Outcome.OK, 30);
    RunResult failed = run("e", RunKind.TEST, RunResult.Outcome.FAILED, 50);
    for (RunResult run :
        List.of(
            run("a", RunKind.TEST, RunResult.Outcome.OK, 10),
            passed,
            failover,
            failed,
            run("d", RunKind.TEST, RunResult.Outcome.FAILED, 40))) {
      results.add(PLAN, run, Instant.ofEpochSecond(60));
    }

    assertThat(results.of(PLAN)).containsExactly(failed, failover, passed);
    assertThat(results.byGuest().get(GUEST))
        .extracting(run -> run.when().getEpochSecond())
        .containsExactly(50L, 30L, 20L);
  }

  @Test
  void onlyAnUnknownOutcomeIsReplaced() throws IOException {
    RunResult known = run("a", RunKind.SWITCHOVER, RunResult.Outcome.FAILED, 11);
    results.addNewest(PLAN, run("a", RunKind.SWITCHOVER, RunResult.Outcome.UNKNOWN, 10));
    results.addNewest(PLAN, known);
    results.addNewest(PLAN, run("a", RunKind.SWITCHOVER, RunResult.Outcome.OK, 12));

    assertThat(results.of(PLAN)).containsExactly(known);
  }
}
