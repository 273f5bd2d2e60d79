package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.ManagerStatus;

/**
 * The same scenarios in a cluster where all managers are Quorate's and write nothing while idle.
 */
class QuietStoryTest extends ServiceStoryTest {
  @BeforeEach
  void allAreQuorates() {
    stage.rechecks = true;
  }

  @Test
  void aGuestThatCannotGoBackAfterMaintenanceIsBroughtBackLater() {
    stage.rounds(3);
    stage.queue.add("enable-node-maintenance node2");
    stage.rounds(8);
    assertThat(stage.runs("vm:101", "node2")).isFalse();

    stage.movesFail.add(Stage.sid("vm:101"));
    stage.queue.add("disable-node-maintenance node2");
    stage.rounds(20);
    long tries = stage.told.stream().filter(line -> line.contains("maintenance_return")).count();
    assertThat(tries).as("not in every round").isBetween(2L, 5L);

    stage.movesFail.clear();
    assertThat(stage.secondsUntil(() -> stage.runs("vm:101", "node2"))).isLessThan(120);
    stage.secondsUntil(() -> stage.record("vm:101").running());
    assertThat(stage.record("vm:101").maintenanceNode()).isNull();
    assertThat(stage.record("vm:101").extra()).isEmpty();
  }

  @Test
  void whileNothingHappensTheStatusStaysAsItIs() {
    stage.rounds(6);
    ManagerStatus before = stage.status;
    stage.rounds(5);
    assertThat(stage.status.services()).isEqualTo(before.services());
    assertThat(stage.status.nodes()).isEqualTo(before.nodes());
    stage.rechecks = false;
    stage.rounds(2);
    assertThat(stage.status.services())
        .as("beside a foreign manager jobs are asked for again")
        .isNotEqualTo(before.services());
  }
}
