package org.quorate.cluster.acme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.exception.AcmeException;

class CaOrderTest {
  @Test
  void pollingWaitsAsLongAsTheCaAsks() throws Exception {
    assertThat(pauses(Optional.of(Instant.now().plusSeconds(300))))
        .hasSize(2)
        .allSatisfy(pause -> assertThat(pause.toMinutes()).isBetween(1L, 5L));
  }

  @Test
  void theCaCannotExtendTheLimit() throws Exception {
    assertThat(pauses(Optional.of(Instant.now().plus(Duration.ofDays(9)))))
        .hasSize(2)
        .allSatisfy(pause -> assertThat(pause.toMinutes()).isBetween(6L, 10L));
  }

  @Test
  void thePauseDoublesWithoutATimeInTheFuture() throws Exception {
    assertThat(pauses(Optional.empty()))
        .containsExactly(Duration.ofMillis(500), Duration.ofSeconds(1))
        .isEqualTo(pauses(Optional.of(Instant.EPOCH)));
  }

  @Test
  void pollingOutlastsAShortOutageOfTheCa() throws Exception {
    assertThat(pauses(Optional.empty(), 2))
        .containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
    assertThatThrownBy(() -> pauses(Optional.empty(), 3)).hasMessage("HTTP 503");
  }

  private static List<Duration> pauses(Optional<Instant> retryAfter) throws Exception {
    return pauses(retryAfter, 0);
  }

  private static List<Duration> pauses(Optional<Instant> retryAfter, int failures)
      throws Exception {
    List<Duration> pauses = new ArrayList<>();
    var order =
        new PollableResource() {
          @Override
          public Status getStatus() {
            return pauses.size() < 2 ? Status.PROCESSING : Status.VALID;
          }

          @Override
          public Optional<Instant> fetch() throws AcmeException {
            if (pauses.size() < failures) {
              throw new AcmeException("HTTP 503");
            }
            return retryAfter;
          }
        };
    assertThat(CaOrder.waitWhile(order, Set.of(Status.PROCESSING), pauses::add))
        .isEqualTo(Status.VALID);
    return pauses;
  }
}
