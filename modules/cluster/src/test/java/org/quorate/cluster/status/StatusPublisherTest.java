package org.quorate.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskSummary;

class StatusPublisherTest {
  @Test
  void aNodeWithoutRunningGuestsPublishesAnEmptyList() throws InterruptedException {
    assertThat(StatusPublisher.guestValues(Map::of).get(PublishedStatus.GUESTS))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("{}");
  }

  @Test
  void guestsThatCannotBeListedAreWithdrawnAndNotPublishedAsStopped() throws InterruptedException {
    Map<String, byte[]> values =
        StatusPublisher.guestValues(() -> {
          throw new IOException("/etc/pve is not mounted");
        });
    assertThat(values)
        .containsOnlyKeys(
            PublishedStatus.GUESTS, PublishedStatus.MANY_GUESTS, PublishedStatus.WAITING);
    assertThat(values.values()).allSatisfy(value -> assertThat(value).isEmpty());
  }

  private static Map<String, byte[]> running(int guests) throws InterruptedException {
    Random random = new Random(guests);
    Map<VmId, Map<String, Object>> states = new HashMap<>();
    for (int id = 1000; id < 1000 + guests; id++) {
      Map<String, Object> state = new HashMap<>(Map.of("status", "running"));
      for (String key : List.of("mem", "uptime", "netin", "netout", "diskread", "diskwrite")) {
        state.put(key, random.nextLong(1L << 40));
      }
      states.put(new VmId(id), state);
    }
    return StatusPublisher.guestValues(() -> states);
  }

  @Test
  void thePublisherRestsOnlyWhileSeveralGuestsStartOrMigrate() {
    TaskSummary start = TaskSummary.read(Map.of("type", "qmstart")).orElseThrow();
    TaskSummary ended = TaskSummary.read(Map.of("type", "qmstart", "endtime", 1)).orElseThrow();
    TaskSummary backup = TaskSummary.read(Map.of("type", "vzdump")).orElseThrow();
    Duration worked = Duration.ofMillis(30);

    assertThat(StatusPublisher.rest(List.of(start, ended, backup), worked)).isZero();
    assertThat(StatusPublisher.rest(List.of(start, start), worked)).hasMillis(600);
    assertThat(StatusPublisher.rest(List.of(start, start), Duration.ofSeconds(1))).hasSeconds(2);
    TaskSummary migration = TaskSummary.read(Map.of("type", "qmigrate")).orElseThrow();
    assertThat(StatusPublisher.rest(List.of(migration, ended), worked)).isZero();
    assertThat(StatusPublisher.rest(List.of(migration, migration), worked)).hasMillis(600);
    assertThat(StatusPublisher.rest(List.of(migration, migration, start), worked)).isZero();
  }

  @Test
  void moreGuestsGetLessDetailAndNoListIsCut() throws InterruptedException {
    for (int guests : List.of(300, 1_000, 5_000)) {
      Map<String, byte[]> values = running(guests);

      assertThat(values.values())
          .allSatisfy(value -> assertThat(value.length).isLessThan(32 << 10));
      Map<?, ?> all =
          CompressedJson.read(values.get(PublishedStatus.MANY_GUESTS), Map.class).orElseThrow();
      assertThat(all).hasSize(guests);
      assertThat(all.toString().contains("netin")).isEqualTo(guests == 300);
      assertThat(values.get(PublishedStatus.GUESTS).length > 0).isEqualTo(guests <= 1_000);
    }
  }

  @Test
  void codesArePublishedOnlyIfTheyFit() {
    Map<String, Object> row = Map.of("status", Message.of("a.b", "{text}", "x".repeat(1000)));
    assertThat(StatusPublisher.encoded(List.of(row))).asString().contains("status-coded");
    assertThat(StatusPublisher.encoded(Collections.nCopies(25, row)))
        .hasSizeBetween(25_000, 32 << 10);
  }

  @Test
  void onlyTheRoundAfterAPeriodicPublicationOfTheSameStateIsSkipped() {
    QuietRounds rounds = new QuietRounds();
    Optional<String> state = Optional.of("running");
    rounds.published(false, state);
    assertThat(rounds.skips(false, () -> state)).isTrue();
    assertThat(rounds.skips(false, () -> state)).as("statistics are due").isFalse();
    rounds.published(false, state);
    assertThat(rounds.skips(false, () -> Optional.of("stopped"))).isFalse();
    rounds.published(false, state);
    assertThat(rounds.skips(true, () -> state)).isFalse();
    rounds.published(true, state);
    assertThat(rounds.skips(false, () -> state)).as("after a change").isFalse();
    rounds.published(false, Optional.empty());
    assertThat(rounds.skips(false, Optional::empty)).isFalse();
  }
}
