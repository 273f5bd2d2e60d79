package org.quorate.cluster.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalScheduleTest {
  private static final Instant ISSUED = Instant.parse("2026-01-01T00:00:00Z");

  @ParameterizedTest
  @CsvSource({
    "P365D, P335D, PT15M, P1D",
    "P90D, P60D, PT15M, P1D",
    "P6D, P4D, PT15M, PT6H",
    "PT1H, PT40M, PT150S, PT150S"
  })
  void theTimesFollowTheLifetime(
      Duration life, Duration due, Duration firstPause, Duration lastPause) {
    RenewalSchedule schedule = new RenewalSchedule(ISSUED, ISSUED.plus(life));
    Instant now = ISSUED.plus(due);
    assertThat(schedule.next(attempt(ISSUED, 0), ISSUED)).isEqualTo(now);
    assertThat(schedule.next(attempt(now, 1), now)).isEqualTo(now.plus(firstPause));
    assertThat(schedule.next(attempt(now, 65), now)).isEqualTo(now.plus(lastPause));
    assertThat(schedule.next(attempt(now.plus(life), 1), now))
        .as("after a wrong clock")
        .isEqualTo(now);
  }

  private static RenewalAttempt attempt(Instant time, int failures) {
    return new RenewalAttempt("", time.getEpochSecond(), failures, null);
  }
}
