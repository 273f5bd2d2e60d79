package org.quorate.simulator.clusterfs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

/**
 * No seed violates an invariant, and after healing every host has the same tree and can change it.
 */
class RandomRunsTest {
  private static final int SEEDS = Seeds.repetitions(150, 1000);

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
        "simulated %d seeds, %d steps, %d changes acknowledged, checks %s, faults %s%n",
        SEEDS,
        reports.stream().mapToLong(Run.Report::steps).sum(),
        reports.stream().mapToLong(Run.Report::acknowledged).sum(),
        checks,
        faults);

    assertThat(reports)
        .filteredOn(report -> report.violation().isPresent())
        .as(
            "replay the first with: %s",
            reports.stream()
                .filter(r -> r.violation().isPresent())
                .findFirst()
                .map(Run.Report::replay))
        .isEmpty();
    // Few seeds have a sick host beside a witness; StallsTest makes sure that it is checked.
    checks.remove("WitnessCarriesTheHealthy");
    // The same holds for BackOffTest and a host that keeps stalling.
    checks.remove("StallingHostStaysOut");
    checks.remove("BackOffEnds");
    faults.remove("StoppedProcess");
    assertThat(checks).as(Seeds.replay(getClass())).hasSize(9);
    assertThat(checks.values())
        .as(Seeds.replay(getClass()))
        .allSatisfy(count -> assertThat(count).isPositive());
    assertThat(faults).as(Seeds.replay(getClass())).hasSize(17);
  }

  /**
   * The quorum device's vote moves between two partitions, and a member learns of its loss late.
   */
  @Test
  void aMemberThatHearsLateOfALostQuorumDoesNotVouchForItsSide() {
    assertThat(Run.of(1_896_748_427_160L).violation()).isEmpty();
  }

  /** A node that is cut off appends before it learns that it has no quorum, and then returns. */
  @Test
  void anAppendOfAnIsolatedNodeOverwritesNoAcknowledgedLine() {
    assertThat(Run.of(2_151_616_965_808L).violation()).isEmpty();
  }

  /** An outdated node has the quorum device's vote when an operator lowers its expected votes. */
  @Test
  void loweredVotesAndTheDevicesVoteDoNotOutrankAcknowledgedChanges() {
    assertThat(Run.of(1_498_338_458_898L).violation()).isEmpty();
  }

  /** After its Corosync's restart, a daemon rejoins between two ticks, and stalls at once. */
  @Test
  void aMemberThatStallsRightAfterItsJoinIsExcluded() {
    assertThat(Run.of(1_933_055_635_205L).violation()).isEmpty();
  }

  /** A short run with power cuts, a partition and a paused daemon. */
  @Test
  @Tag(Suite.SLOW)
  void thirtyTwoHosts() {
    Run.Report report = Run.of(2, OptionalInt.of(32), Run.Terms.usual());

    assertThat(report.violation()).as("%s --nodes 32", report.replay()).isEmpty();
    assertThat(report.faults()).containsKeys("PowerCut", "Partition", "PausedProcess");
    assertThat(report.acknowledged()).isPositive();
  }
}
