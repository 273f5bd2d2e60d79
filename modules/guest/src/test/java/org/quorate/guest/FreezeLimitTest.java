package org.quorate.guest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.quorate.linux.process.OperationGuard;

class FreezeLimitTest {
  @Test
  void aFailedThawIsRepeatedWhileTheWorkStalls() {
    CountDownLatch attempts = new CountDownLatch(3);
    assertThatThrownBy(() ->
            FreezeLimit.runWithin(
                Duration.ZERO,
                () -> {
                  attempts.countDown();
                  if (attempts.getCount() == 2) {
                    throw new IllegalStateException("an unexpected answer");
                  }
                  throw new IOException("the monitor is busy");
                },
                () -> new IOException("exceeded"),
                () -> assertThat(attempts.await(1, TimeUnit.MINUTES)).isTrue()))
        .hasMessage("exceeded");
  }

  @Test
  void theTimeOfAHoldDoesNotCount() throws Exception {
    CountDownLatch checks = new CountDownLatch(5);
    try (var unused =
        OperationGuard.open(() -> {
          checks.countDown();
          return true;
        })) {
      FreezeLimit.runWithin(
          Duration.ofMillis(1),
          () -> {},
          () -> new IOException("exceeded"),
          () -> assertThat(checks.await(1, TimeUnit.MINUTES)).isTrue());
    }
  }
}
