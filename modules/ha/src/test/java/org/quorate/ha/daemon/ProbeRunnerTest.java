package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.quorate.ha.guestcalls.LocalApi;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthReading.Answer;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.ServiceId;

/** Tests which probe results describe the guest, and which only the prober. */
class ProbeRunnerTest {
  private static final ServiceId GUEST = ServiceId.parse("vm:100");
  private static final HealthCheck CHECK =
      new HealthCheck(GUEST, new Probe.Agent(), 10, 3, 3, 120, OptionalInt.empty(), true, null);

  private static Answer answer(IOException thrown) {
    return answer(thrown, false);
  }

  private static Answer answer(IOException thrown, boolean paused) {
    return answer(thrown, paused, true);
  }

  private static Answer answer(IOException thrown, boolean paused, boolean undisturbed) {
    ProbeRunner looks =
        new ProbeRunner(
            (guest, probe, limit) -> {
              throw thrown;
            },
            guest -> paused,
            () -> {});
    looks.begin(CHECK, () -> undisturbed);
    Map<ServiceId, Answer> answers = new HashMap<>();
    await()
        .until(() -> {
          answers.putAll(looks.takeAnswers());
          return answers.containsKey(GUEST);
        });
    assertThat(looks.failed()).containsKey(GUEST);
    return answers.get(GUEST);
  }

  @Test
  void anAgentThatDoesNotAnswerIsSilent() {
    assertThat(answer(new LocalApi.Refused(500, "QEMU guest agent is not running")))
        .isEqualTo(Answer.SILENT);
  }

  @Test
  void aPausedGuestGetsNoStrike() {
    assertThat(answer(new LocalApi.Refused(500, "QEMU guest agent is not running"), true))
        .isEqualTo(Answer.UNKNOWN);
  }

  @Test
  void anAgentThatCouldNotBeAskedIsNoStrike() {
    assertThat(answer(new LocalApi.Refused(503, "another program is using the guest agent")))
        .isEqualTo(Answer.UNKNOWN);
    assertThat(answer(new IOException("no answer"))).isEqualTo(Answer.UNKNOWN);
  }

  @Test
  void aProbeThatBeganBeforeADisturbanceIsNoStrike() {
    var silent = new LocalApi.Refused(500, "QEMU guest agent is not running");
    assertThat(answer(silent, false, false)).isEqualTo(Answer.UNKNOWN);
  }
}
