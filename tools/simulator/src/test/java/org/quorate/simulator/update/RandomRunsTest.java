package org.quorate.simulator.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Seeds;

/** No seed violates an invariant, and every invariant and fault is exercised. */
class RandomRunsTest {
  @Test
  void threeHundredSeeds() {
    List<Run.Report> reports =
        LongStream.range(0, 300)
            .parallel()
            .mapToObj(i -> Run.of(Seeds.ofRun() + i, _ -> {}))
            .toList();

    assertThat(
            reports.stream()
                .flatMap(
                    report -> report.violation().map(why -> report.replay() + ": " + why).stream())
                .limit(3))
        .isEmpty();
    assertThat(reports.stream().flatMap(report -> report.checks().keySet().stream()).distinct())
        .as(Seeds.replay(getClass()))
        .hasSize(15);
    assertThat(reports.stream().flatMap(report -> report.faults().keySet().stream()).distinct())
        .as(Seeds.replay(getClass()))
        .hasSameSizeAs(Fault.values());
  }

  /** The QDevice fails while the daemon of the node that is to reboot restarts. */
  @Test
  void aNodeThatReportsAgainLetsTheLeaderWithdrawItsReboot() {
    assertThat(Run.of(1_900_724_168_221L, _ -> {}).violation()).isEmpty();
  }

  @Test
  void aSeedRepeatsItsEvents() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Run.of(Seeds.ofRun(), first::add);
    Run.of(Seeds.ofRun(), second::add);

    assertThat(second).as(Seeds.replay(getClass())).isNotEmpty().isEqualTo(first);
  }
}
