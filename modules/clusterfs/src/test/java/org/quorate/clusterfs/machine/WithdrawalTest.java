package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Now;

class WithdrawalTest {
  private final Withdrawal withdrawal = new Withdrawal();

  private static Now at(long seconds) {
    return new Now(0, seconds * 1000);
  }

  private void slowTransactionAt(long seconds) {
    withdrawal.diskHangs(at(seconds));
    assertThat(withdrawal.lasts(at(seconds + 3600))).as("while the disk hangs").isTrue();
    withdrawal.stored();
  }

  @Test
  void aNodeWhoseDiskStaysSlowStaysOutUntilItsGuestsAreTakenOver() {
    slowTransactionAt(0);
    slowTransactionAt(10);
    assertThat(withdrawal.lasts(at(11))).isFalse();

    slowTransactionAt(20);
    assertThat(withdrawal.lasts(at(64))).isTrue();
    assertThat(withdrawal.lasts(at(65))).isFalse();
  }

  @Test
  void eachStallInARowKeepsItOutForLongerUpToALimit() {
    long second = 0;
    for (int backOff : new int[] {0, 2, 5, 10, 10, 10}) {
      second += 7;
      assertThat(withdrawal.stalled(at(second), 0)).isTrue();
      assertThat(withdrawal.lasts(at(second + Math.max(0, backOff - 1)))).isEqualTo(backOff > 0);
      assertThat(withdrawal.lasts(at(second + backOff))).isFalse();
    }
  }

  @Test
  void aStallThatIsReportedTwiceCountsOnce() {
    withdrawal.stalled(at(7), 0);

    assertThat(withdrawal.stalled(at(8), 0)).isFalse();
    assertThat(withdrawal.lasts(at(8))).isFalse();
  }

  @Test
  void stallsAreForgottenAfterThreeSecondsInAnEpochOrTenOutside() {
    withdrawal.stalled(at(0), 0);
    withdrawal.ran(at(2), true);
    withdrawal.ran(at(9), false);
    assertThat(withdrawal.stalls()).isOne();
    withdrawal.ran(at(10), false);
    assertThat(withdrawal.stalls()).isZero();

    withdrawal.stalled(at(20), 0);
    withdrawal.ran(at(23), true);
    assertThat(withdrawal.stalls()).isZero();
  }

  @Test
  void aNodeThatIsNeededReturnsUnlessItsDiskStillHangs() {
    slowTransactionAt(0);
    withdrawal.stalled(at(10), 0);
    withdrawal.stalled(at(17), 0);
    withdrawal.diskHangs(at(17));

    withdrawal.cutShort();

    assertThat(withdrawal.lasts(at(18))).isTrue();
    withdrawal.stored();
    assertThat(withdrawal.lasts(at(18))).isFalse();
  }

  @Test
  void aNodeThatTookPartInBetweenReturnsWithItsDisk() {
    slowTransactionAt(0);
    withdrawal.tookPart();
    slowTransactionAt(20);

    assertThat(withdrawal.lasts(at(21))).isFalse();
  }
}
