package org.quorate.guest.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class DetachedVolumeRemovalTest {
  private static final Duration PATIENCE = Duration.ofMillis(5);

  @Test
  void zeroingGoesOnAfterTheCallerHasReturned() throws Exception {
    CountDownLatch returned = new CountDownLatch(1);
    CountDownLatch zeroed = new CountDownLatch(1);
    boolean done =
        DetachedVolumeRemoval.run(
            () -> {
              returned.await();
              zeroed.countDown();
            },
            () -> true,
            PATIENCE);
    assertThat(done).isFalse();
    returned.countDown();
    zeroed.await();
  }

  @Test
  void theCallerWaitsWhileTheVolumeHasItsNameAndHearsOfAFailure() {
    CountDownLatch looks = new CountDownLatch(3);
    assertThatThrownBy(() ->
            DetachedVolumeRemoval.run(
                () -> {
                  looks.await();
                  throw new IOException("in use");
                },
                () -> {
                  looks.countDown();
                  return false;
                },
                PATIENCE))
        .hasMessage("in use");
  }
}
