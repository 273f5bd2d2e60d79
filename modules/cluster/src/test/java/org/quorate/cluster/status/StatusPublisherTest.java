package org.quorate.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.client.status.PublishedStatus;

class StatusPublisherTest {
  @Test
  void aNodeWithoutRunningGuestsPublishesAnEmptyList() throws InterruptedException {
    assertThat(StatusPublisher.guestValues(Map::of).get(PublishedStatus.GUESTS))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("{}");
    assertThat(StatusPublisher.guestValues(Map::of).get(PublishedStatus.CONTAINERS)).isNotEmpty();
  }

  @Test
  void guestsThatCannotBeListedAreWithdrawnAndNotPublishedAsStopped() throws InterruptedException {
    Map<String, byte[]> values =
        StatusPublisher.guestValues(
            () -> {
              throw new IOException("/etc/pve is not mounted");
            });
    assertThat(values)
        .containsOnlyKeys(
            PublishedStatus.GUESTS,
            PublishedStatus.MANY_GUESTS,
            PublishedStatus.WAITING,
            PublishedStatus.CONTAINERS);
    assertThat(values.values()).allSatisfy(value -> assertThat(value).isEmpty());
  }
}
