package org.quorate.model.tree;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class TimeLimitTest {
  @Test
  void anAccessThatHangsCostsItsLimitAndNoMore() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    try (TimeLimit limit = new TimeLimit(Duration.ofMillis(50))) {
      for (int i = 0; i < 16; i++) {
        assertThatThrownBy(() -> limit.call("x", () -> never.getCount() == 1 && wait(never)))
            .hasMessageContaining("timed out after 50 ms");
      }
      assertThatThrownBy(() -> limit.call("x", () -> true))
          .hasMessageContaining("are still blocked");
      never.countDown();
    }
  }

  private static boolean wait(CountDownLatch latch) throws InterruptedException {
    latch.await();
    return true;
  }
}
