package org.quorate.ha.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.Loss;
import org.quorate.model.NodeName;

/** An absence begins again when the absent node's lock is refreshed, and only then. */
class AbsentLocksTest {
  private static final NodeName LOST = new NodeName("node3");
  private static final LockName AGENT = LockName.agent(LOST);

  private final AbsentLocks lost =
      AbsentLocks.NONE.after(Map.of(LOST, Map.of(AGENT, "a", LockName.MANAGER, "m")));

  private static Map<NodeName, Map<LockName, String>> agentLock(String digest) {
    return Map.of(LOST, Map.of(AGENT, digest));
  }

  @Test
  void aProofCoversOnlyTheDigestsThatWereRead() {
    assertThat(lost.refreshed()).isEmpty();
    assertThat(lost.covers(LOST, AGENT, "a")).isTrue();
    assertThat(lost.covers(LOST, AGENT, "b")).isFalse();
    assertThat(lost.covers(LOST, LockName.MANAGER, "b")).isFalse();
    assertThat(lost.covers(LOST, LockName.agent(new NodeName("node2")), "b")).isTrue();
  }

  @Test
  void aNewDigestIsReportedOnce() {
    AbsentLocks again = lost.after(agentLock("b"));

    assertThat(again.refreshed()).containsExactly(LOST);
    assertThat(again.covers(LOST, AGENT, "b")).isTrue();
    assertThat(again.after(agentLock("b")).refreshed()).isEmpty();
  }

  @Test
  void aLockThatAppearsCountsAsRefreshed() {
    assertThat(AbsentLocks.NONE.after(Map.of(LOST, Map.of())).after(agentLock("a")).refreshed())
        .containsExactly(LOST);
  }

  @Test
  void aLockThatIsBrokenOrUnreadableChangesNothing() {
    AbsentLocks unreadable = lost.after(agentLock(Loss.UNKNOWN_DIGEST));

    assertThat(lost.after(agentLock("a")).refreshed()).isEmpty();
    assertThat(unreadable.refreshed()).isEmpty();
    assertThat(unreadable.after(agentLock("a")).refreshed()).isEmpty();
  }

  @Test
  void aNodeThatHasReturnedIsForgotten() {
    AbsentLocks back = lost.after(Map.of());

    assertThat(back.covers(LOST, AGENT, "a")).isFalse();
    assertThat(back.after(agentLock("b")).refreshed()).isEmpty();
  }
}
