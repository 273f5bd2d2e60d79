package org.quorate.linux.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.testing.Suite;

@Tag(Suite.GUESTS)
class NetworkChangesTest {
  private static final int CLONE_NEWNET = 0x40000000;

  /** Only the test's own thread enters the new network namespace. */
  @Test
  void interfacesAreReadOnlyAfterAChange() throws Exception {
    try (ExecutorService thread = Executors.newSingleThreadExecutor();
        NetworkChanges changes = new NetworkChanges()) {
      thread
          .submit(() -> {
            new KernelCall("unshare").require("create a network namespace", CLONE_NEWNET);
            assertThat(calls(changes, 4)).containsExactly(true, true, false, false);
            NetworkDevice tap = new NetworkDevice("tap100i0");
            tap.createTap(false);
            assertThat(calls(changes, 3)).containsExactly(true, true, false);
            long version = changes.version();
            for (int mtu = 1500; mtu < 2500; mtu++) {
              tap.setMtu(mtu); // overflows the socket
            }
            assertThat(calls(changes, 3)).containsExactly(true, true, false);
            assertThat(calls(changes, NetworkChanges.QUIET_CALLS_MAX)).containsOnlyOnce(true);
            assertThat(changes.version()).isEqualTo(version + 1);

            Semaphore woken = new Semaphore(0);
            try (ChangeWatch watch = new ChangeWatch(woken::release)) {
              for (int mtu : List.of(1400, 1300)) {
                assertThat(changes.idleDelay(watch, Duration.ZERO)).isEqualTo(ChangeWatch.IDLE);
                assertThat(calls(changes, 2)).containsExactly(true, false);
                assertThat(changes.idleDelay(watch, Duration.ZERO)).isEqualTo(ChangeWatch.IDLE);
                tap.setMtu(mtu);
                assertThat(woken.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
                for (int call = 0; call < 2; call++) {
                  assertThat(changes.mayHaveChanged()).isTrue();
                  assertThat(changes.idleDelay(watch, Duration.ZERO)).isZero();
                }
              }
            }
            return null;
          })
          .get();
    }
  }

  private static List<Boolean> calls(NetworkChanges changes, int count) {
    return Stream.generate(changes::mayHaveChanged).limit(count).toList();
  }
}
