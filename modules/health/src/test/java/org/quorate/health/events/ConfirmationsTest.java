package org.quorate.health.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.alert.Alerts;
import org.quorate.model.Message;

/** Rounds of five seconds, with a check that runs only when it is made due. */
class ConfirmationsTest {
  private static final List<Finding> FULL =
      List.of(Finding.warning("space/root", Message.verbatim("full"), Message.EMPTY));

  /** The monitor reports a check that runs for longer as unknown. */
  private static final int HUNG_SECONDS = 15;

  private final List<String> messages = new ArrayList<>();
  private Alerts state = Alerts.NONE;
  private long seconds = 1_800_000_000;
  private boolean due;
  private int runs;
  private final Confirmations confirmations =
      new Confirmations(_ -> due = true, () -> TimeUnit.SECONDS.toNanos(seconds));

  /** The last result, and when its run began. */
  private List<Finding> cached = List.of();

  private long beganSeconds;

  /** The check has just found this, and two minutes follow in which the other is true. */
  private void phase(List<Finding> found, List<Finding> actual, int runSeconds) {
    cached = found;
    beganSeconds = seconds;
    long runningSince = 0;
    for (int round = 0; round < 24; round++, seconds += 5) {
      if (due && runningSince == 0) {
        due = false;
        runningSince = seconds;
        runs++;
      }
      if (runningSince != 0 && seconds - runningSince >= runSeconds) {
        cached = actual;
        beganSeconds = runningSince;
        runningSince = 0;
      }
      HealthReport.Entry entry =
          runningSince != 0 && seconds - runningSince > HUNG_SECONDS
              ? new HealthReport.Entry("space", CheckOutcome.unknown(Message.EMPTY), Duration.ZERO)
              : new HealthReport.Entry(
                  "space",
                  CheckOutcome.of(Message.EMPTY, cached),
                  Duration.ofSeconds(seconds - beganSeconds));
      Alerts.Step step =
          confirmations.step(state, new HealthReport(List.of(entry)), seconds * 1000);
      step.raised().forEach(_ -> messages.add("raised"));
      step.resolved().forEach(_ -> messages.add("resolved"));
      state = step.state();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 12, 22})
  void aMessageIsSentOnlyIfANewRunOfItsCheckAgrees(int runSeconds) {
    phase(FULL, List.of(), runSeconds);
    assertThat(messages).isEmpty();
    phase(List.of(), List.of(), runSeconds);
    phase(FULL, FULL, runSeconds);
    assertThat(messages).containsExactly("raised");
    phase(List.of(), FULL, runSeconds);
    assertThat(messages).containsExactly("raised");
    phase(List.of(), List.of(), runSeconds);
    assertThat(messages).containsExactly("raised", "resolved");
    assertThat(runs).isEqualTo(4);
  }
}
