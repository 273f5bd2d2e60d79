package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;

/** A node stays a member, but its LRM stops refreshing its lock. */
class UnresponsiveStoryTest {
  private final Stage stage = new Stage("node1", "node2", "node3");

  @BeforeEach
  void aGuestOnTheThirdNode() {
    stage.rechecks = true;
    stage.signed = LrmStatus::byQuorate;
    stage.service("vm:101", "node3", RequestedState.STARTED);
    stage.rounds(5);
  }

  private void unresponsive(String... nodes) {
    stage.attendance =
        new PresenceHistory(
            Map.of(), Arrays.stream(nodes).map(Stage::node).collect(Collectors.toSet()));
  }

  /** The expiry of its lease stops the guests that it knows. */
  private void theThirdLrmStops() {
    stage.at("node3").lrmRuns = false;
    stage.at("node3").running.remove(Stage.sid("vm:101"));
    unresponsive("node3");
  }

  @Test
  void itsGuestIsRecoveredOnlyWhenItsLockIsFree() {
    theThirdLrmStops();
    stage.rounds(5);
    assertThat(stage.record("vm:101").node()).isEqualTo(node("node3"));
    stage.rounds(10);
    assertThat(stage.runs("vm:101", "node1")).isTrue();
    assertThat(stage.status.unresponsive()).containsExactly(node("node3"));
    assertThat(stage.status.node(node("node3"))).isEqualTo(NodeState.UNKNOWN);
  }

  @Test
  void aNodeThatHasItsLockAgainIsNotFencedOnAnOlderObservation() {
    unresponsive("node3");
    stage.rounds(1);
    unresponsive();
    stage.rounds(30);
    assertThat(stage.told).noneMatch(line -> line.contains("to=fence"));
    assertThat(stage.runs("vm:101", "node3")).isTrue();
  }

  @Test
  void aGuestThatWasPutUnderHaMeanwhileMayRunThereAndIsNotTaken() {
    theThirdLrmStops();
    stage.at("node3").running.add(Stage.sid("vm:102"));
    stage.service("vm:102", "node3", RequestedState.STARTED);
    stage.rounds(40);
    assertThat(stage.runs("vm:101", "node1")).isTrue();
    stage.at("node3").up = false;
    stage.rounds(20);
    assertThat(stage.record("vm:102").node()).isEqualTo(node("node3"));
    stage.provenOff.add(node("node3"));
    stage.rounds(2);
    assertThat(stage.record("vm:102").node()).isNotEqualTo(node("node3"));
  }

  @Test
  void aGuestThatWasRecoveredToItAndNeverStartedGoesOn() {
    stage.at("node1").lrmRuns = false;
    stage.at("node1").crmRuns = false;
    stage.powerOff("node3");
    stage.provenOff.add(node("node3"));
    stage.secondsUntil(() -> stage.record("vm:101").node().equals(node("node1")));
    unresponsive("node1");
    stage.rounds(20);
    assertThat(stage.runs("vm:101", "node2")).isTrue();
  }

  @Test
  void anIdleLrmTakesItsLockWhileItIsListed() {
    unresponsive("node2");
    stage.rounds(2);
    assertThat(stage.holdsLock("node2")).isTrue();
    unresponsive();
    stage.rounds(2);
    assertThat(stage.status.extra()).doesNotContainKey(ManagerStatus.UNRESPONSIVE);
    assertThat(stage.status.node(node("node2"))).isEqualTo(NodeState.ONLINE);
  }

  @Test
  void aMasterWhoseOwnLrmIsUnresponsiveStepsDown() {
    stage.at("node1").lrmRuns = false;
    unresponsive("node1");
    stage.rounds(2);
    assertThat(stage.status.masterNode()).isEqualTo(node("node2"));
    assertThat(stage.at("node1").watchdogs).doesNotContain("crm");
  }

  @Test
  void timeProvesNothingAboutANodeWithoutAWatchdog() {
    stage.signed = status -> status.byQuorate().withoutWatchdogIf(true);
    stage.rounds(1);
    stage.at("node3").up = false;
    stage.rounds(40);
    assertThat(stage.record("vm:101").node()).isEqualTo(node("node3"));
    stage.provenOff.add(node("node3"));
    stage.rounds(2);
    assertThat(stage.runs("vm:101", "node1")).isTrue();
  }

  @Test
  void maintenanceTriesAnotherNodeAfterAFailedMigrationAndThenPauses() {
    stage.movesFail.add(Stage.sid("vm:101"));
    stage.queue.add("enable-node-maintenance node3");
    stage.rounds(30);
    List<String> orders =
        stage.told.stream().filter(line -> line.contains("placement service=vm:101")).toList();
    assertThat(orders)
        .anyMatch(line -> line.contains("to=node1"))
        .anyMatch(line -> line.contains("to=node2"))
        .hasSizeLessThan(16);
  }
}
