package org.quorate.cluster.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.conf.CorosyncConf;

class AppliedVotesTest {
  private static final CorosyncConf CONF =
      CorosyncConf.parse(
          """
          totem {
            version: 2
            cluster_name: one
            config_version: 4
          }
          nodelist {
            node {
              name: node1
              nodeid: 1
              ring0_addr: 10.0.0.1
            }
          }
          """
              .getBytes(UTF_8));

  @Test
  void aCommandWaitsForTheReload() throws InterruptedException {
    AtomicInteger looks = new AtomicInteger();

    assertThat(
            new AppliedVotes(_ -> looks.incrementAndGet() == 3, Duration.ofMinutes(1)).await(CONF))
        .isEmpty();
    assertThat(looks).hasValue(3);
  }

  @Test
  void votesThatDoNotCountInTimeAreAWarning() throws InterruptedException {
    assertThat(new AppliedVotes(_ -> false, Duration.ZERO).await(CONF).orElseThrow())
        .contains("has not applied the new votes");
  }

  @Test
  void aCommandThatRequiresThemFails() {
    assertThatThrownBy(() -> new AppliedVotes(_ -> false, Duration.ZERO).require(CONF))
        .hasMessageContaining("has not applied the new votes");
  }
}
