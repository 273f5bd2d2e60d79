package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MasterHoldTest {
  private final MasterHold hold = new MasterHold();

  private boolean afterRound(Runnable... changes) {
    hold.roundBegins();
    hold.setOpen(true);
    for (Runnable change : changes) {
      change.run();
    }
    hold.roundCompleted();
    return hold.needsWatchdog();
  }

  @Test
  void aMasterWhoseChangesDependOnItsLockIsNeverReset() {
    assertThat(afterRound(hold::checked)).isFalse();
    assertThat(hold.isOpen()).isTrue();
  }

  @Test
  void anUncheckedChangeNeedsTheWatchdogUntilARoundHasMadeOnlyCheckedOnes() {
    assertThat(afterRound(hold::unchecked)).isTrue();
    assertThat(afterRound()).isTrue();
    assertThat(afterRound(hold::unchecked, hold::checked)).isTrue();
    assertThat(afterRound(hold::checked)).isFalse();
  }

  @Test
  void aMasterThatHasClosedTheWatchdogDoesNotArmIt() {
    afterRound(hold::unchecked);
    hold.setOpen(false);
    hold.unchecked();
    assertThat(hold.needsWatchdog()).isFalse();
  }
}
