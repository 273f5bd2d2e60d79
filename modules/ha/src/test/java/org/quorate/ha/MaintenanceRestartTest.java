package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceState;

/** A node in maintenance mode gets no guest until that ends, whatever restarts on it meanwhile. */
class MaintenanceRestartTest {
  private final Stage stage = new Stage("node1", "node2", "node3");

  @BeforeEach
  void theGuestHasLeft() {
    stage.signed = LrmStatus::byQuorate;
    stage.service("vm:100", "node3", RequestedState.STARTED);
    stage.rounds(5);
    stage.queue.add("enable-node-maintenance node3");
    stage.rounds(10);
    assertThat(stage.record("vm:100").node()).isNotEqualTo(Stage.node("node3"));
  }

  private void assertTheGuestReturnsOnlyAfterwards() {
    for (int round = 0; round < 10; round++) {
      stage.rounds(1);
      assertThat(stage.state("vm:100")).isEqualTo(ServiceState.STARTED);
    }
    stage.queue.add("disable-node-maintenance node3");
    stage.rounds(10);
    assertThat(stage.runs("vm:100", "node3")).isTrue();
    assertThat(stage.at("node3").lrm.state()).isEqualTo(LrmState.ACTIVE);
  }

  @Test
  void itsLrmRestarts() {
    stage.at("node3").lrm = LrmMemory.initial();
    // The new LRM's first status is written before it has read the request.
    stage.lrmStatuses.remove(Stage.node("node3"));
    assertTheGuestReturnsOnlyAfterwards();
  }

  @Test
  void itReboots() {
    stage.powerOff("node3");
    stage.lrmStatuses.remove(Stage.node("node3"));
    stage.rounds(3);
    stage.powerOn("node3");
    assertTheGuestReturnsOnlyAfterwards();
  }

  @Test
  void theLrmBecomesActiveAlthoughAGuestIsStillThere() {
    stage.service("vm:101", "node2", RequestedState.STARTED);
    stage.rounds(5);
    stage.movesFail.add(Stage.sid("vm:101"));
    stage.queue.add("enable-node-maintenance node2");
    stage.rounds(5);
    assertThat(stage.at("node2").lrm.state()).isEqualTo(LrmState.MAINTENANCE);
    stage.queue.add("disable-node-maintenance node2");
    stage.rounds(5);
    assertThat(stage.at("node2").lrm.state()).isEqualTo(LrmState.ACTIVE);
  }
}
