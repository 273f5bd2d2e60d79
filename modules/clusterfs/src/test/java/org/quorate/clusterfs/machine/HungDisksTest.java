package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.wire.Heartbeat;

class HungDisksTest {
  private static final Member TWO = new Member(2, 20);
  private static final Member THREE = new Member(3, 30);

  private final HungDisks hung = new HungDisks();

  @Test
  void aDiskHangsUntilItsMemberReportsOtherwiseOrLeaves() {
    hung.heartbeat(TWO, new Heartbeat(9_999, Optional.empty()));
    assertThat(hung.nodeids()).isEmpty();
    hung.heartbeat(TWO, new Heartbeat(10_000, Optional.empty()));
    hung.heartbeat(THREE, new Heartbeat(60_000, Optional.empty()));
    hung.ackMembers(List.of(TWO, THREE));
    assertThat(hung.nodeids()).containsOnly(2, 3);
    hung.heartbeat(TWO, new Heartbeat(5, Optional.empty()));
    assertThat(hung.nodeids()).containsOnly(3);
    hung.ackMembers(List.of(TWO));
    assertThat(hung.nodeids()).isEmpty();
  }

  @Test
  void aDiskThatStaysSlowDoesNotLookHealthyBetweenItsTransactions() {
    TransactionTimes disk = new TransactionTimes();
    disk.begin(new Now(0, 0));
    disk.end(new Now(0, 15_000));
    disk.begin(new Now(0, 28_000));
    disk.end(new Now(0, 40_000));
    assertThat(disk.recentMillis(new Now(0, 69_000))).isEqualTo(12_000);
    assertThat(disk.recentMillis(new Now(0, 70_000))).isZero();
  }
}
