package org.quorate.ha.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.ledger.LedgerInput.Promise;

class LeaseStartTest {
  private static final OptionalLong LEASE = OptionalLong.of(30_900);
  private static final Promise WITHDRAWN = new Promise(OptionalLong.empty());

  private final LeaseStart open = LeaseStart.NONE.seeing(7, 9_000, 12_000);

  @Test
  void aLeaseCountsFromWhenTheEpochsMembersWereKnown() {
    assertThat(open.seeing(7, 9_000, 20_000).promise(LEASE, 12_000))
        .isEqualTo(new Promise(LEASE, OptionalLong.of(3_000)));
  }

  @Test
  void anotherEpochRestartsTheCount() {
    assertThat(open.seeing(8, 100, 20_000).promise(LEASE, 20_001))
        .isEqualTo(new Promise(LEASE, OptionalLong.of(19_900)));
  }

  @Test
  void nothingCountsWithoutAnOpenEpochOrFromAnEarlierTree() {
    assertThat(open.seeing(0, 0, 20_000).promise(LEASE, 21_000)).isEqualTo(WITHDRAWN);
    assertThat(open.promise(LEASE, 11_999)).isEqualTo(WITHDRAWN);
  }
}
