package org.quorate.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PatienceTest {
  /** Awaitility shows its limit only when it refuses a delay beyond it. */
  @Test
  void everyTestWaitsLongerThanAwaitilityWould() {
    assertThatThrownBy(() -> await().pollDelay(Duration.ofDays(1)).until(() -> true))
        .hasMessageMatching("Timeout .1 minute 30 seconds.*");
  }
}
