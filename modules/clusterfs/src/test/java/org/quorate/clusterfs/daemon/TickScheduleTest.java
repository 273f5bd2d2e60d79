package org.quorate.clusterfs.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TickScheduleTest {
  @Test
  void nodesThatStartAtAnyTimeSoonTickTogetherAndNeverWithinASecond() {
    Set<Long> ticks = new HashSet<>();
    for (long start = -1000; start < 1000; start++) {
      long wall = start;
      while (wall < 30_000) {
        long interval = TickSchedule.intervalMillis(wall);
        assertThat(interval).isBetween(1000L, 1050L);
        wall += interval + 2; // a thread wakes late
      }
      ticks.add(wall);
    }
    assertThat(ticks).hasSize(1);
  }
}
