package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Now;

class OwnPausesTest {
  private static boolean isStarvedAfter(long... gapsMillis) {
    OwnPauses pauses = new OwnPauses();
    long millis = 500_000;
    pauses.stepBegins(new Now(0, millis));
    for (long gap : gapsMillis) {
      millis += gap;
      pauses.stepBegins(new Now(0, millis));
    }
    return pauses.isStarved();
  }

  @Test
  void shortPausesWithAlmostNoTimeBetweenThemAddUp() {
    assertThat(isStarvedAfter(1_800, 5, 1_800)).isFalse();
    assertThat(isStarvedAfter(1_800, 5, 1_800, 5, 1_800)).isTrue();
  }

  @Test
  void aWakeUpThatLastsEndsTheSeries() {
    assertThat(isStarvedAfter(1_800, 5, 1_800, 60, 60, 1_800)).isFalse();
  }

  @Test
  void neitherOnePauseNorAnIdleProcessIsStarved() {
    assertThat(isStarvedAfter(60_000)).isFalse();
    assertThat(isStarvedAfter(1_050, 1_050, 1_050, 1_050, 1_050, 1_050)).isFalse();
  }
}
