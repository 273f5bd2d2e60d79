package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.Lease;

/** A newly chosen lease never violates one that the other nodes still rely on. */
class LeaseRulesTest {
  private static final Lease SHORT = Lease.fast(20_000, 10_000, 1_000, true);
  private static final Lease LONG = Lease.fast(30_000, 10_000, 1_000, true);

  private static boolean atOnce(Lease inForce, Lease chosen) {
    return LeaseRules.countsAtOnce(
        Optional.of(inForce), chosen, OptionalLong.of(chosen.victimEndMs()));
  }

  @Test
  void onlyALeaseThatEndsNoLaterCountsAtOnce() {
    assertThat(atOnce(LONG, SHORT)).isTrue();
    assertThat(atOnce(SHORT, SHORT)).isTrue();
    assertThat(atOnce(SHORT, LONG)).isFalse();
  }

  @Test
  void theFirstLeaseAndOneWithoutAPromiseWaitUntilTheyWereTold() {
    assertThat(LeaseRules.countsAtOnce(Optional.empty(), SHORT, OptionalLong.of(1))).isFalse();
    assertThat(LeaseRules.countsAtOnce(Optional.of(LONG), SHORT, OptionalLong.empty())).isFalse();
  }

  @Test
  void anOldLeaseChangesNothing() {
    assertThat(LeaseRules.isYoung(Optional.of(SHORT), SHORT.startMs() - 1)).isTrue();
    assertThat(LeaseRules.isYoung(Optional.of(SHORT), SHORT.startMs())).isFalse();
    assertThat(LeaseRules.isYoung(Optional.empty(), 0)).isFalse();
  }
}
