package org.quorate.health.alert;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import tools.jackson.databind.json.JsonMapper;

/** The state is stored and read back between all steps, as when another node takes over. */
class AlertsTest {
  private static final Finding DISK =
      Finding.warning("space/root:node2", Message.verbatim("disk is full"), Message.EMPTY)
          .about(Finding.NODE, "node2")
          .causedBy("space/cause");
  private static final Finding CAUSE =
      Finding.critical("space/cause", Message.verbatim("cause"), Message.EMPTY).notNotified();

  private final List<String> messages = new ArrayList<>();
  private Alerts state = Alerts.NONE;
  private long nowMs = 1_800_000_000_000L;

  private void during(int seconds, Finding... findings) {
    during(seconds, CheckOutcome.of(Message.EMPTY, List.of(findings)));
  }

  private void during(int seconds, CheckOutcome outcome) {
    HealthReport report =
        new HealthReport(List.of(new HealthReport.Entry("space", outcome, Duration.ZERO)));
    for (int passed = 0; passed < seconds; passed += 5) {
      Alerts.Step step = state.step(report, _ -> true, nowMs);
      step.raised().forEach(raised -> messages.add(raised.finding().status().word()));
      step.resolved().forEach(_ -> messages.add("resolved"));
      state =
          JsonMapper.shared()
              .readValue(JsonMapper.shared().writeValueAsString(step.state()), Alerts.class);
      assertThat(state).isEqualTo(step.state());
      nowMs += 5000;
    }
  }

  @Test
  void aFindingIsRaisedOnceResolvedOnceAndThenForgotten() {
    during(20, DISK);
    assertThat(messages).isEmpty();
    during(3600, DISK);
    during(30);
    assertThat(messages).containsExactly("warning");
    during(7 * 3600);
    assertThat(messages).containsExactly("warning", "resolved");
    assertThat(state).isEqualTo(Alerts.NONE);
  }

  @Test
  void aBriefFindingIsNotNotified() {
    during(15, DISK);
    during(70);
    assertThat(messages).isEmpty();
    assertThat(state).isEqualTo(Alerts.NONE);
  }

  @Test
  void onlyTheFirstEscalationIsNotified() {
    for (int i = 0; i < 3; i++) {
      during(60, DISK);
      during(60, Finding.critical(DISK.id(), Message.verbatim("disk is full"), Message.EMPTY));
    }
    assertThat(messages).containsExactly("warning", "critical");
  }

  @ParameterizedTest
  @CsvSource({"5,5,2", "30,60,4", "60,600,12", "600,3000,16"})
  void aDayOfFlappingCausesFewMessages(int present, int absent, int most) {
    for (int passed = 0; passed < 86_400; passed += present + absent) {
      during(present, DISK);
      during(absent);
    }
    during(5 * 3600);
    assertThat(messages).hasSizeBetween(2, most).endsWith("resolved");
    assertThat(String.join(" ", messages) + " ").matches("(warning resolved )+");
  }

  @Test
  void whatIsNotCheckedIsNotResolved() {
    during(60, DISK);
    during(600, CheckOutcome.unknown(Message.verbatim("it hangs")));
    during(600, CheckOutcome.ok(Message.EMPTY).without(List.of(new NodeName("node2"))));
    assertThat(messages).containsExactly("warning");
    during(60, CheckOutcome.ok(Message.EMPTY).without(List.of(new NodeName("node3"))));
    assertThat(messages).containsExactly("warning", "resolved");
  }

  @Test
  void anEffectIsNotifiedOnlyIfItOutlastsItsCause() {
    during(10, DISK);
    during(600, DISK, CAUSE);
    during(20, DISK);
    assertThat(messages).isEmpty();
    during(5, DISK);
    assertThat(messages).containsExactly("warning");
  }

  @Test
  void aFindingThatReturnsAsAnEffectRestartsItsHoldTime() {
    during(60, DISK);
    during(10);
    during(600, DISK, CAUSE);
    during(10);
    during(60, DISK);
    assertThat(messages).containsExactly("warning");
  }

  @Test
  void aClockThatIsSetBackPostponesNothing() {
    during(10, DISK);
    nowMs -= 86_400_000;
    during(30, DISK);
    during(10);
    nowMs -= 86_400_000;
    during(40);
    assertThat(messages).containsExactly("warning", "resolved");
  }
}
