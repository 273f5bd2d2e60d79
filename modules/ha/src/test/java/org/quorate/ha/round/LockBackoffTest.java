package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How long a node that cannot manage leaves the lock to others. */
class LockBackoffTest {
  private final LockBackoff back = new LockBackoff();

  @Test
  void longerEachTimeUntilItManages() {
    assertThat(back.isOn(0)).isFalse();
    back.failed(10_000);
    assertThat(back.isOn(10_999)).isTrue();
    assertThat(back.isOn(11_000)).isFalse();
    back.failed(11_000);
    assertThat(back.isOn(12_999)).isTrue();
    assertThat(back.isOn(13_000)).isFalse();
    back.over();
    back.failed(20_000);
    assertThat(back.isOn(21_000)).isFalse();
  }

  @Test
  void neverLongerThanTheLongest() {
    for (int i = 0; i < 100; i++) {
      back.failed(0);
    }
    assertThat(back.isOn(LockBackoff.LONGEST.toMillis() - 1)).isTrue();
    assertThat(back.isOn(LockBackoff.LONGEST.toMillis())).isFalse();
  }
}
