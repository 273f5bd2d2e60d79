package org.quorate.clusterfs.fuse;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BurstsTest {
  private static final long QUICKLY = 20_000;

  private final Bursts bursts = new Bursts();
  private long now = 1_000_000_000;

  private boolean pollsAfter(long nanos) {
    now += nanos;
    bursts.read(now);
    return bursts.shouldPoll();
  }

  /** How many quick requests it takes. */
  private int untilPolling(boolean wanted) {
    int requests = 1;
    while (pollsAfter(QUICKLY) != wanted && requests < 10_000) {
      requests++;
    }
    return requests;
  }

  @Test
  void aDaemonThatIsIdleOrReadNowAndThenNeverPolls() {
    assertThat(bursts.shouldPoll()).isFalse();
    for (int request = 0; request < 1000; request++) {
      assertThat(pollsAfter(request % 6 == 0 ? 1_000_000 : QUICKLY)).isFalse();
    }
  }

  @Test
  void aWriterCausesNoPolling() {
    for (int request = 0; request < 1000; request++) {
      assertThat(pollsAfter(QUICKLY)).isFalse();
      if (request % 6 == 0) {
        bursts.changed();
      }
    }
  }

  @Test
  void pollingEndsWithTheFirstRequestThatDoesNotCome() {
    assertThat(untilPolling(true)).isEqualTo(Bursts.STREAK_MIN);
    bursts.missed();
    assertThat(bursts.shouldPoll()).isFalse();
  }

  @Test
  void anEndlessBurstLeavesTheProcessorToOthersBetweenSpells() {
    untilPolling(true);
    assertThat(untilPolling(false)).isEqualTo(Bursts.SPELL_NANOS / QUICKLY + 1);
    assertThat(untilPolling(true)).isEqualTo(Bursts.STREAK_MIN - 1);
  }

  @Test
  void pollingThatNeverHelpsBecomesRareUntilItDoes() {
    for (int spell = 0; spell < 20; spell++) {
      untilPolling(true);
      bursts.missed();
    }
    assertThat(untilPolling(true)).isEqualTo(Bursts.STREAK_MAX);
    untilPolling(false);
    assertThat(untilPolling(true)).isLessThan(Bursts.STREAK_MIN);
  }
}
