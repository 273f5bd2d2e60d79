package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.testing.Seeds;

/** No seed violates an invariant in a run with impairments. */
class ImpairedRunsTest {
  private static final int SEEDS = Seeds.repetitions(6, 100);

  /** Every second seed is negative, and so has containers. */
  @Test
  void consecutiveSeeds() {
    for (int i = 0; i < SEEDS; i++) {
      long seed = (Seeds.ofRun() + i) * (i % 2 == 0 ? 1 : -1);
      Run.Report report = ImpairedRun.of(seed, OptionalInt.empty(), ImpairedRun.terms());

      assertThat(report.violation()).as(ImpairedRun.replay(report)).isEmpty();
    }
  }

  @Test
  void theSeedsDrawEveryImpairmentAndValidSettings() {
    List<Plan> plans =
        LongStream.range(0, 100)
            .mapToObj(seed -> ImpairedRun.plan(seed, OptionalInt.empty()))
            .toList();

    assertThat(
            plans.stream()
                .flatMap(plan -> plan.troubles().stream())
                .map(trouble -> trouble.fault().getClass().getSimpleName()))
        .contains(
            "LostUplink",
            "FlappingUplink",
            "SwitchRestart",
            "DisruptiveGuest",
            "ReloadedNetwork",
            "StorageAway",
            "LateSensor",
            "SlowDrains",
            "UnstableNode",
            "FailingHardware",
            "LastingPressure");
    assertThat(plans)
        .map(plan -> plan.shape().demands().monitoring().settings())
        .allMatch(settings -> settings.problems().isEmpty())
        .map(settings -> settings.action(ImpairmentKind.UPLINK))
        .contains(ImpairmentAction.values());
  }
}
