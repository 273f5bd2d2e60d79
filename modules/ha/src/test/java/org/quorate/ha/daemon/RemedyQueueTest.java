package org.quorate.ha.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.quorate.ha.daemon.RemedyQueue.Watch;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/** Orders that wait for the LRM. */
class RemedyQueueTest {
  private Disturbances past = Disturbances.NONE;

  @Test
  void aDisturbanceVoidsTheOrdersThatWouldCostAGuestItsMemory() {
    ServiceId halted = ServiceId.parse("vm:102");
    RemedyQueue queue = new RemedyQueue(() -> past);
    queue.give(Watch.STORAGES, ServiceId.parse("vm:100"), Remedy.RELOCATE, past);
    queue.give(Watch.HEALTH, ServiceId.parse("ct:101"), Remedy.RESTART, past);
    queue.give(Watch.HALTED, halted, Remedy.RESTART);
    assertThat(queue.open()).hasSize(3);

    past = past.at(1_000);
    assertThat(queue.open()).containsOnlyKeys(halted);
  }
}
