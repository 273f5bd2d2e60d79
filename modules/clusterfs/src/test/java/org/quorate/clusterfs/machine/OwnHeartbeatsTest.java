package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Now;

class OwnHeartbeatsTest {
  private final OwnHeartbeats own = new OwnHeartbeats(at(0));

  private static Now at(long millis) {
    return new Now(0, millis);
  }

  @Test
  void heartbeatsThatWaitedForTheRingCountOnce() {
    for (int second = 1; second <= 12; second++) {
      assertThat(own.lapsed(at(second * 1_000L))).isFalse();
      assertThat(own.send(at(second * 1_000L))).isTrue();
    }
    int counted = 0;
    for (int i = 0; i < 12; i++) {
      counted += own.cameBack() ? 1 : 0;
    }
    assertThat(counted).isOne();
    own.send(at(13_000));
    assertThat(own.cameBack()).isTrue();
  }

  @Test
  void twoShortPausesInARowAreALapse() {
    own.send(at(1_000));
    assertThat(own.lapsed(at(4_000))).isFalse();
    own.send(at(4_000));
    assertThat(own.lapsed(at(7_000))).isTrue();
    assertThat(own.lapsed(at(7_001))).as("reported once").isFalse();
  }

  @Test
  void aProcessFindsItsSilenceBeforeTheOthersRelyOnThat() {
    assertThat(OwnHeartbeats.LAPSE_MILLIS).isLessThan((StalledMembers.LAPSED_BEATS - 3) * 1_000L);
  }
}
