package org.quorate.operations.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WakeUpsTest {
  @ParameterizedTest
  @CsvSource({
    "1000,10530,1020",
    "1000,10560,1100",
    "5000,10530,5220",
    "60000,0,63000",
    "500,7,500"
  })
  void anIntervalEndsAtACommonMomentButNeverSoonerOrMuchLater(long ms, long nowMs, long expected) {
    assertThat(WakeUps.aligned(Duration.ofMillis(ms), nowMs)).hasMillis(expected);
  }
}
