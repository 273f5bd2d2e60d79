package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;

/** An LRM without services takes its lock while a lost node's guests wait for proof. */
class LockAheadTest {
  private final OneRound round = new OneRound();

  private LrmState after(NodeState other, ServiceState service) {
    round.nodes = Map.of(OneRound.ONE, NodeState.ONLINE, OneRound.TWO, other);
    round.records = Map.of(OneRound.GUEST, ServiceRecord.of(service, OneRound.TWO, "uid"));
    return round.after(LrmMemory.initial()).memory().state();
  }

  /** If the lost node was the master, nobody records its loss before the proof. */
  @Test
  void theMembershipSuffices() {
    round.missing = Set.of(OneRound.TWO);
    assertThat(after(NodeState.ONLINE, ServiceState.STARTED)).isEqualTo(LrmState.ACTIVE);
  }

  @Test
  void onlyWhileThereIsSomethingToRecover() {
    assertThat(after(NodeState.UNKNOWN, ServiceState.STARTED)).isEqualTo(LrmState.ACTIVE);
    assertThat(after(NodeState.ONLINE, ServiceState.STARTED))
        .isEqualTo(LrmState.WAIT_FOR_AGENT_LOCK);
    assertThat(after(NodeState.UNKNOWN, ServiceState.STOPPED))
        .isEqualTo(LrmState.WAIT_FOR_AGENT_LOCK);
  }
}
