package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Seeds;

/** No seed violates an invariant. A failure prints the seed's command and the end of its trace. */
class RandomRunsTest {
  private static final int SEEDS = Seeds.repetitions(300, 2000);
  private static final int INVARIANTS = 19;
  private static final int KINDS_OF_FAULTS = 44;

  @Test
  void consecutiveSeeds() {
    List<Run.Report> reports =
        LongStream.range(0, SEEDS)
            .map(i -> Seeds.ofRun() + i)
            .parallel()
            .mapToObj(Run::of)
            .toList();

    Map<String, Long> checks = new TreeMap<>();
    Map<String, Long> faults = new TreeMap<>();
    reports.forEach(r -> r.checks().forEach((name, n) -> checks.merge(name, n, Long::sum)));
    reports.forEach(r -> r.faults().forEach((name, n) -> faults.merge(name, n, Long::sum)));
    System.out.printf(
        "simulated %d seeds, %d events, %d recoveries, checks %s, faults %s%n",
        SEEDS,
        reports.stream().mapToLong(Run.Report::events).sum(),
        reports.stream().mapToInt(Run.Report::recoveries).sum(),
        checks,
        faults);

    reports.stream()
        .filter(report -> report.violation().isPresent())
        .findFirst()
        .ifPresent(RandomRunsTest::fail);
    assertThat(checks).as(Seeds.replay(getClass())).hasSize(INVARIANTS);
    assertThat(checks.values())
        .as(Seeds.replay(getClass()))
        .allSatisfy(count -> assertThat(count).isPositive());
    assertThat(faults).as(Seeds.replay(getClass())).hasSize(KINDS_OF_FAULTS);
  }

  /** The storage of the nearer node came back while it was off, and it has not reported that. */
  @Test
  void aRecoveryMayAvoidANodeWhoseLastReportWasAMissingStorage() {
    assertThat(withoutAdministrator(1_203_255_281_283L).violation()).isEmpty();
  }

  /** The same for a storage that was full. */
  @Test
  void aRecoveryMayAvoidANodeWhoseLastReportWasAFullStorage() {
    assertThat(withoutAdministrator(1_900_724_154_930L).violation()).isEmpty();
  }

  /** All nodes lose power when only one has the master's status, and that one boots last. */
  @Test
  void aCommandIsExecutedAgainIfTheClusterDiscardedItsRound() {
    assertThat(withoutAdministrator(1_002_750_276L).violation()).isEmpty();
  }

  /** With a QDevice, HA is disarmed between a node's loss and the end of its settle time. */
  @Test
  void aNodeIsNotPoweredOffForGuestsThatWereFrozenMeanwhile() {
    assertThat(withoutAdministrator(1_900_724_162_315L).violation()).isEmpty();
  }

  /** HA is disarmed and armed again while the LRM of a waiting guest is paused. */
  @Test
  void aStartOrderTimeoutRunsOnOverAFreezeThatTheNodeNeverSaw() {
    assertThat(withoutAdministrator(1_829_837_545_329L).violation()).isEmpty();
  }

  /** An idle LRM with a round every 10 s takes its lock only after the migration has begun. */
  @Test
  void aMigrationWaitsForTheLrmOfItsTarget() {
    assertThat(withoutAdministrator(2_593_701_156_387L).violation()).isEmpty();
  }

  private static Run.Report withoutAdministrator(long seed) {
    Plan plan = Plan.ofFaults(seed);
    return Run.of(
        seed, plan, plan.lies() ? Run.Terms.usual().withALyingDevice() : Run.Terms.usual());
  }

  private static void fail(Run.Report report) {
    throw new AssertionError(
        "seed %d: %s%n%s%nrepeat it with: %s"
            .formatted(
                report.seed(),
                report.violation().orElse(""),
                String.join("\n", Run.story(report.seed())),
                report.replay()));
  }

  @Test
  void thirtyTwoNodes() {
    long seed = Seeds.ofRun();

    Run.Report report = Run.of(seed, OptionalInt.of(32), Run.Terms.usual());

    assertThat(report.violation()).as("%s --nodes 32", report.replay()).isEmpty();
    assertThat(report.checks().get("OneManager")).isPositive();
  }
}
