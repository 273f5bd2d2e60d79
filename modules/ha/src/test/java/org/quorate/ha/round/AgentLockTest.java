package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmState;

/** A node without a watchdog leaves its agent lock free. */
class AgentLockTest {
  private final AgentLock lock = new AgentLock();

  @Test
  void aWaitingNodeWithoutAWatchdogAsksMoreAndMoreRarely() {
    assertThat(lock.staysFree(LrmState.WAIT_FOR_AGENT_LOCK, true, 0)).isFalse();
    assertThat(lock.unarmed(LrmState.WAIT_FOR_AGENT_LOCK, false, 0)).isTrue();
    assertThat(lock.staysFree(LrmState.WAIT_FOR_AGENT_LOCK, true, 999)).isTrue();
    assertThat(lock.unarmed(LrmState.WAIT_FOR_AGENT_LOCK, false, 1_000)).isTrue();
    assertThat(lock.staysFree(LrmState.WAIT_FOR_AGENT_LOCK, true, 2_999)).isTrue();
    assertThat(lock.staysFree(LrmState.WAIT_FOR_AGENT_LOCK, true, 3_000)).isFalse();
  }

  @Test
  void aNodeWhoseLeaseEndedItsGuestsDoesNotKeepALockThatItCannotUse() {
    assertThat(lock.unarmed(LrmState.LOST_AGENT_LOCK, true, 0)).isFalse();
    assertThat(lock.unarmed(LrmState.LOST_AGENT_LOCK, false, 0)).isTrue();
    assertThat(lock.staysFree(LrmState.LOST_AGENT_LOCK, true, 1)).isTrue();
  }

  @Test
  void anActiveNodeKeepsItsLockAndGoesOnAsking() {
    assertThat(lock.unarmed(LrmState.ACTIVE, true, 0)).isFalse();
    assertThat(lock.staysFree(LrmState.ACTIVE, true, 1)).isFalse();
  }

  @Test
  void aLockBehindWhichGuestsOfAnEarlierProcessMayRunIsKept() {
    assertThat(lock.unarmed(LrmState.WAIT_FOR_AGENT_LOCK, true, 0)).isFalse();
  }

  @Test
  void nobodyIsActiveBeforeTheOthersKnowItsLease() {
    assertThat(lock.staysFree(LrmState.WAIT_FOR_AGENT_LOCK, false, 0)).isTrue();
    assertThat(lock.staysFree(LrmState.ACTIVE, false, 0)).isTrue();
  }
}
