package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;

/** An LRM without services takes its lock while a lost node's guests wait for proof. */
class LockAheadTest {
  private static LrmState after(NodeState other, ServiceState service) {
    return new OneRound(other, ServiceRecord.of(service, OneRound.TWO, "uid"))
        .after(LrmMemory.initial(), Map.of(), Set.of(), List.of())
        .memory()
        .state();
  }

  /** If the lost node was the master, nobody records its loss before the proof. */
  @Test
  void theMembershipSuffices() {
    ServiceRecord guest = ServiceRecord.of(ServiceState.STARTED, OneRound.TWO, "uid");
    OneRound round = new OneRound(NodeState.ONLINE, guest, Set.of(OneRound.TWO));
    assertThat(round.after(LrmMemory.initial(), Map.of(), Set.of(), List.of()).memory().state())
        .isEqualTo(LrmState.ACTIVE);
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
