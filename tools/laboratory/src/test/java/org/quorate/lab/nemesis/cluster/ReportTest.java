package org.quorate.lab.nemesis.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.lab.nemesis.timeline.Promise;
import org.quorate.lab.nemesis.timeline.Sample;
import org.quorate.lab.nemesis.timeline.Timeline;
import org.quorate.lab.nemesis.timeline.Violation;

class ReportTest {
  private final Report report = new Report();

  private List<String> add(boolean hit, long delayMs, Violation... violations) {
    Timeline timeline = new Timeline(List.of(new Sample(0, false, Map.of(), Map.of())));
    var result = new Round.Result("", 3000, hit, timeline, List.of(violations), true, delayMs);
    return report.add(Fault.CUT, "node1", result);
  }

  @Test
  void aRunPassesOnlyWithAFaultAndIfEachTookEffect() {
    assertThat(report.passed()).isFalse();
    assertThat(add(true, 0)).containsExactly("#1 cut for 3.0 s on node1: ok");
    assertThat(report.passed()).isTrue();
    assertThat(add(false, 0)).containsExactly("#2 cut for 3.0 s on node1: NO EFFECT");
    assertThat(report.passed()).isFalse();
  }

  @Test
  void starvationIsReportedAndExcusesNothing() {
    assertThat(add(true, 1200, Promise.ONE_WRITER.violated("two wrote")))
        .containsExactly(
            "#1 cut for 3.0 s on node1: VIOLATION; STARVED: scheduling delay of 1.2 s",
            "  one writer: two wrote");
    assertThat(report.passed()).isFalse();
    assertThat(report.summary())
        .contains(
            "Rounds in which this machine was starved: #1; longest scheduling delay: 1200 ms.",
            "Rounds with violations: #1.");
  }
}
