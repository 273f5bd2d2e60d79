package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.RequestedState;

/** A node's stale lock does not indicate forever that guests run there. */
class LeftLockStoryTest {
  private final Stage stage = new Stage("node1", "node2", "node3");

  @BeforeEach
  void theOnlyServiceOfANodeLeavesHaAndTheNodeCrashesSoonAfter() {
    stage.service("vm:100", "node1", RequestedState.STARTED);
    stage.service("vm:203", "node3", RequestedState.STARTED);
    stage.rounds(5);
    stage.services.remove(Stage.sid("vm:203"));
    stage.rounds(2);
    stage.powerOff("node3");
    assertThat(stage.holdsLock("node3")).isTrue();
  }

  @Test
  void anIdleNodeGivesItBackWhenItIsUpAgain() {
    stage.powerOn("node3");
    stage.rounds(1);
    assertThat(stage.at("node3").lrm.state()).isEqualTo(LrmState.WAIT_FOR_AGENT_LOCK);
    assertThat(stage.holdsLock("node3")).isFalse();
    assertThat(stage.told).anyMatch(line -> line.contains("left_lock_released"));
  }

  @Test
  void whileAGuestRunsThereTheLockStays() {
    stage.at("node3").running.add(Stage.sid("vm:100"));
    stage.powerOn("node3");
    stage.at("node3").running.add(Stage.sid("vm:100"));
    stage.rounds(1);
    assertThat(stage.holdsLock("node3")).isTrue();
  }

  @Test
  void theManagerTakesItAwayFromANodeThatIsProvenOff() {
    stage.provenOff.add(node("node3"));
    stage.rounds(1);
    assertThat(stage.holdsLock("node3")).isFalse();
    long taken = stage.told.stream().filter(line -> line.contains("ha_agent_node3_lock")).count();
    stage.rounds(5);
    assertThat(stage.told.stream().filter(line -> line.contains("ha_agent_node3_lock")))
        .as("once for each loss")
        .hasSize((int) taken);
  }
}
