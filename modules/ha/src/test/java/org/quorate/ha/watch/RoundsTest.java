package org.quorate.ha.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundsTest {
  @Test
  void anErrorEndsOnlyItsRound() throws InterruptedException {
    AtomicInteger runs = new AtomicInteger();
    Rounds.Round round =
        () -> {
          if (runs.incrementAndGet() == 1) {
            throw new NoClassDefFoundError("Gone");
          }
          throw new InterruptedException();
        };
    try (Rounds rounds = new Rounds("upgraded", Duration.ZERO, round)) {
      rounds.start();
      assertThat(rounds.ended(Duration.ofMinutes(1))).isTrue();
    }
    assertThat(runs).hasValue(2);
  }

  @ParameterizedTest
  @CsvSource({
    "10003,500,10500",
    "10030,5000,15000",
    "12000,5000,16500",
    "10003,1234,11237",
    "7,0,7"
  })
  void aFixedIntervalEndsAtACommonMomentButNeverLater(long nowMs, long delayMs, long dueMs) {
    assertThat(Rounds.deadline(nowMs * 1_000_000, Duration.ofMillis(delayMs)))
        .isEqualTo(dueMs * 1_000_000);
  }
}
