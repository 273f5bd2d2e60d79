package org.quorate.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;

class HealthReportTest {
  private static HealthReport report(Finding... findings) {
    return new HealthReport(
        List.of(
            new HealthReport.Entry(
                "a", CheckOutcome.of(Message.EMPTY, List.of(findings)), Duration.ZERO)));
  }

  @Test
  void aChainOfEffectsHasOneCause() {
    Finding cause = Finding.critical("a/1", Message.verbatim("cause"), Message.EMPTY);
    Finding effect =
        Finding.warning("a/2", Message.verbatim("effect"), Message.EMPTY).causedBy("a/1");
    Finding further =
        Finding.warning("a/3", Message.verbatim("further"), Message.EMPTY).causedBy("a/2*");
    HealthReport report = report(further, effect, cause);
    assertThat(report.findings()).containsExactly(cause);
    assertThat(report.effects(cause)).containsExactly(further, effect);
  }

  @Test
  void aWarningHidesNoCriticalFinding() {
    Finding mild = Finding.warning("a/1", Message.verbatim("mild"), Message.EMPTY);
    Finding severe =
        Finding.critical("a/2", Message.verbatim("severe"), Message.EMPTY).causedBy("a/1");
    assertThat(report(mild, severe).findings()).containsExactly(severe, mild);
  }

  @Test
  void aFindingThatTheCallerMayNotReadCountsOnlyForTheStatus() {
    HealthAnswer data =
        report(Finding.critical("a/1", Message.verbatim("CANARY"), Message.EMPTY)).data(_ -> false);
    assertThat(data).returns(2, HealthAnswer::exitCode).returns(1L, HealthAnswer::hidden);
    assertThat(String.valueOf(JsonData.of(data))).doesNotContain("CANARY");
  }

  @Test
  void aSummaryGivesTheWorstCauseThatTheCallerMayRead() {
    HealthReport report =
        report(
            Finding.warning("a/1", Message.verbatim("mild"), Message.EMPTY),
            Finding.critical("a/2", Message.verbatim("severe"), Message.EMPTY)
                .about(Finding.VMID, 100));
    assertThat(report.data(_ -> true).checks().getFirst().summary())
        .hasToString("severe (and 1 more)");
    assertThat(String.valueOf(JsonData.of(report.data(Map::isEmpty))))
        .contains("summary=mild (and 1 more)", "code=health.check.several")
        .doesNotContain("severe");
    assertThat(report.data(_ -> false).checks().getFirst().summary()).hasToString("2 problems");
  }

  @Test
  void theArgumentsOfATitleHaveNoControlCharacters() {
    Message title =
        Message.of("a.title", "{name}: {reasons}", "a\nb", List.of(Message.verbatim("c\td")));
    assertThat(Finding.warning("a/1", title, Message.EMPTY).title())
        .isEqualTo(
            Message.of("a.title", "{name}: {reasons}", "a b", List.of(Message.verbatim("c d"))));
  }
}
