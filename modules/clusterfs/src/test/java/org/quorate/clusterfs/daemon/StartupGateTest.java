package org.quorate.clusterfs.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StartupGateTest {
  @Test
  void aChangeWaitsUntilTheNodeCanBeWrittenAndLaterOnesDoNot() throws Exception {
    AtomicBoolean ready = new AtomicBoolean();
    CountDownLatch asked = new CountDownLatch(2);
    StartupGate changes =
        new StartupGate(
            () -> {
              asked.countDown();
              return ready.get();
            },
            Duration.ofHours(1));
    Thread writer = Thread.ofVirtual().start(changes::await);
    asked.await();
    assertThat(writer.isAlive()).isTrue();
    ready.set(true);
    writer.join();
    ready.set(false);
    changes.await();
  }

  @Test
  void nobodyWaitsForANodeThatStaysReadOnly() {
    AtomicInteger asked = new AtomicInteger();
    StartupGate changes = new StartupGate(() -> asked.incrementAndGet() < 0, Duration.ZERO);
    changes.await();
    changes.await();
    assertThat(asked).hasValue(1);
  }
}
