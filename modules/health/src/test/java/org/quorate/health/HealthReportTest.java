package org.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HealthReportTest {
  private static HealthReport report(Finding... findings) {
    return new HealthReport(
        List.of(
            new HealthReport.Entry("a", CheckOutcome.of("", List.of(findings)), Duration.ZERO)));
  }

  @Test
  void aChainOfEffectsHasOneCause() {
    Finding cause = Finding.critical("a/1", "cause", "");
    Finding effect = Finding.warning("a/2", "effect", "").causedBy("a/1");
    Finding further = Finding.warning("a/3", "further", "").causedBy("a/2*");
    HealthReport report = report(further, effect, cause);
    assertThat(report.findings()).containsExactly(cause);
    assertThat(report.effects(cause)).containsExactly(further, effect);
  }

  @Test
  void aWarningHidesNoCriticalFinding() {
    Finding mild = Finding.warning("a/1", "mild", "");
    Finding severe = Finding.critical("a/2", "severe", "").causedBy("a/1");
    assertThat(report(mild, severe).findings()).containsExactly(severe, mild);
  }

  @Test
  void aFindingThatTheCallerMayNotReadCountsOnlyForTheStatus() {
    Map<String, Object> data = report(Finding.critical("a/1", "CANARY", "")).data(_ -> false);
    assertThat(data).containsEntry("exit-code", 2).containsEntry("hidden", 1L);
    assertThat(data.toString()).doesNotContain("CANARY");
  }
}
