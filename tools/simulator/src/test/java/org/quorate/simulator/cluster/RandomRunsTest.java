package org.quorate.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.simulator.ha.Plan;
import org.quorate.simulator.ha.Run;
import org.quorate.testing.Seeds;

/** No seed violates an invariant. A failure prints the seed's command. */
class RandomRunsTest {
  private static final int SEEDS = Seeds.repetitions(4, 40);
  private static final int KINDS_OF_FAULTS = 31;

  @Test
  void consecutiveSeeds() {
    List<Run.Report> reports =
        LongStream.range(0, SEEDS)
            .parallel()
            .mapToObj(i -> ClusterRun.of(Seeds.ofRun() + i, OptionalInt.empty(), null, null))
            .toList();

    assertThat(reports)
        .allSatisfy(report -> {
          assertThat(report.violation()).as(ClusterRun.replay(report.seed())).isEmpty();
          assertThat(report.checks().get("OneManager")).isPositive();
          assertThat(report.checks().get("FileSystemHolds")).isPositive();
        });
  }

  @Test
  void theSeedsDrawEveryFaultAndEveryKindOfCluster() {
    List<Plan> plans =
        LongStream.range(0, 500).mapToObj(seed -> Plans.of(seed, OptionalInt.empty())).toList();

    assertThat(
            plans.stream()
                .flatMap(plan -> plan.troubles().stream())
                .map(trouble -> trouble.fault().getClass())
                .distinct())
        .hasSize(KINDS_OF_FAULTS);
    assertThat(
            plans.stream()
                .map(plan ->
                    plan.shape().nodes() + (plan.shape().around().witness() ? "+QDevice" : ""))
                .distinct())
        .containsExactlyInAnyOrder("2+QDevice", "3", "3+QDevice", "4", "4+QDevice", "5");
  }
}
