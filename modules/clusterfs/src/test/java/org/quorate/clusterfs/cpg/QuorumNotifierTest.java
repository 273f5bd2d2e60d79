package org.quorate.clusterfs.cpg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A transient loss of quorum stops nothing; a real one is reported immediately. */
class QuorumNotifierTest {
  private static final Duration FOREVER = Duration.ofDays(1);
  private static final Duration AT_ONCE = Duration.ofMillis(1);

  private final List<String> told = new CopyOnWriteArrayList<>();

  /** For two connected nodes. */
  private QuorumNotifier news(boolean device, Duration moment) {
    QuorumNotifier news =
        new QuorumNotifier((quorate, members) -> told.add(quorate + " " + members.size()), moment);
    news.hear(true, Set.of(1, 2));
    news.device(news.counting().orElseThrow(), device);
    return news;
  }

  @Test
  void aNewVoteThatIsBeingCountedIsNoLoss() {
    try (QuorumNotifier news = news(false, FOREVER)) {
      long before = news.counting().orElseThrow();
      news.hear(false, Set.of(1, 2));
      assertThat(news.counting()).as("the votes are in between").isEmpty();
      news.hear(true, Set.of(1, 2));
      assertThat(told).containsExactly("true 2", "true 2");
      assertThat(news.counting().orElseThrow()).as("to be counted again").isNotEqualTo(before);
    }
  }

  @Test
  void whatLastsIsTold() {
    try (QuorumNotifier news = news(false, AT_ONCE)) {
      news.hear(false, Set.of(1, 2));
      await().until(() -> told.equals(List.of("true 2", "false 2")));
      assertThat(news.counting()).isPresent();
      news.hear(true, Set.of(1, 2));
      assertThat(told).endsWith("true 2");
    }
  }

  /** A repeated notification does not restart the loss: its start is what counts. */
  @Test
  void aLossThatIsHeardOfAgainBeginsOnce() {
    try (QuorumNotifier news = news(false, FOREVER)) {
      news.hear(false, Set.of(1, 2));
      news.hear(false, Set.of(1, 2));
      assertThat(told).containsExactly("true 2");
      news.hear(true, Set.of(1, 2));
      news.hear(false, Set.of(1, 2));
      assertThat(told).as("nobody has looked for a device since").endsWith("false 2");
    }
  }

  @Test
  void aLostNodeIsToldAtOnce() {
    try (QuorumNotifier news = news(false, FOREVER)) {
      news.hear(false, Set.of(1));
      assertThat(told).containsExactly("true 2", "false 1");
    }
  }

  @Test
  void aNodeThatIsLostWhileVotesAreCountedIsToldAtOnce() {
    try (QuorumNotifier news = news(false, FOREVER)) {
      news.hear(false, Set.of(1, 2));
      news.hear(false, Set.of(1));
      assertThat(told).containsExactly("true 2", "false 1");
    }
  }

  /** The other partition may have its vote now. */
  @Test
  void theVoteOfAQuorumDeviceIsMissedAtOnce() {
    try (QuorumNotifier news = news(true, FOREVER)) {
      news.hear(false, Set.of(1, 2));
      assertThat(told).containsExactly("true 2", "false 2");
    }
  }
}
