package org.quorate.ha.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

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
}
