package org.quorate.clusterfs.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Now;

class FormingTimeTest {
  private final FormingTime forming = new FormingTime();

  private static Now at(long ms) {
    return new Now(0, ms);
  }

  @Test
  void countsFromTheLastChangeOfTheGroupAndStaysFixed() {
    forming.groupChanged(true, at(1_000));
    forming.groupChanged(true, at(3_000));
    assertThat(forming.of(0, at(4_000))).isZero();
    assertThat(forming.of(7, at(12_000))).isEqualTo(9_000);
    assertThat(forming.of(0, at(20_000))).as("closed").isZero();
    assertThat(forming.of(7, at(30_000))).as("reopened").isEqualTo(9_000);
  }

  @Test
  void timeWithoutQuorumProvesNothing() {
    forming.groupChanged(true, at(1_000));
    forming.quorumLost();
    assertThat(forming.of(7, at(60_000))).isZero();
    forming.groupChanged(false, at(70_000));
    assertThat(forming.of(8, at(90_000))).isZero();
  }
}
