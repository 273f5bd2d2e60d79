package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;
import static org.quorate.ha.Stage.sid;

import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;

/** A guest fails over only on a proof that covers it, however it came under HA or to its node. */
class ProofScopeStoryTest {
  private static final NodeName LOST = node("node3");
  private static final String LEASED = "vm:101";

  /** Longer than every timeout. */
  private static final int LONG = 30;

  /** How a guest that runs on the lost node comes under HA without that node's knowledge. */
  enum Way {
    ADDED,
    ADDED_AS_STOPPED_THEN_STARTED,
    NO_LONGER_IGNORED,
    MOVED_THERE_BY_HAND,
    ADDED_AGAIN_BEFORE_A_MASTER_NOTICED
  }

  /** What is known about the lost node. */
  enum Loss {
    NO_PROOF,
    LEASE,
    STORAGE,
    CLEAN_POWER_OFF,
    REMOVED_FROM_THE_CLUSTER
  }

  private final Stage stage = new Stage("node1", "node2", "node3", "node4", "node5");

  @BeforeEach
  void aGuestUnderTheLeaseOfTheThirdNode() {
    stage.rechecks = true;
    stage.signed = LrmStatus::byQuorate;
    stage.service(LEASED, "node3", RequestedState.STARTED);
    stage.rounds(5);
  }

  static Stream<Arguments> cases() {
    return Stream.of("vm:102", "ct:102")
        .flatMap(guest ->
            Stream.of(Way.values())
                .flatMap(
                    way -> Stream.of(Loss.values()).map(loss -> Arguments.of(guest, way, loss))));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void aGuestThatItsNodeMayNotKnowWaitsForThePowerOff(String guest, Way way, Loss loss) {
    prepare(guest, way);
    lose(loss);
    stage.secondsUntil(() -> !stage.record(LEASED).node().equals(LOST));

    bringUnderHa(guest, way);
    stage.rounds(LONG);

    assertThat(stage.record(LEASED).node()).as("the guest under the lease").isNotEqualTo(LOST);
    assertThat(stage.services.get(sid(guest)).home()).isEqualTo(LOST);
    assertThat(stage.status.uncovered()).containsExactly(sid(guest));

    stage.provenOff.add(LOST);
    stage.rounds(5);
    assertThat(stage.runs(guest, stage.record(guest).node().value())).isTrue();
    assertThat(stage.record(guest).node()).isNotEqualTo(LOST);
    assertThat(stage.status.uncovered()).isEmpty();
  }

  private void prepare(String guest, Way way) {
    switch (way) {
      case ADDED, ADDED_AS_STOPPED_THEN_STARTED -> {}
      case NO_LONGER_IGNORED -> {
        stage.service(guest, "node3", RequestedState.STARTED).rounds(5);
        stage.request(guest, RequestedState.IGNORED);
      }
      case MOVED_THERE_BY_HAND, ADDED_AGAIN_BEFORE_A_MASTER_NOTICED ->
          stage.service(guest, "node2", RequestedState.STOPPED);
    }
    stage.rounds(5);
  }

  private void lose(Loss loss) {
    if (loss == Loss.CLEAN_POWER_OFF) {
      stage.at("node3").running.retainAll(Set.of(sid(LEASED))); // it stops the others too
      stage.at("node3").lrmShutdown =
          new ShutdownRequest(ShutdownRequest.Kind.POWER_OFF_NODE, ShutdownRequest.Policy.FAILOVER);
      stage.rounds(3);
      assertThat(stage.lrmStatuses.get(LOST).switchedOff()).isTrue();
    }
    stage.at("node3").up = false;
    switch (loss) {
      case NO_PROOF, CLEAN_POWER_OFF -> {}
      case LEASE -> stage.narrowProofs.put(LOST, ProofScope.LEASE);
      case STORAGE -> stage.narrowProofs.put(LOST, new ProofScope.FencedDisks(Set.of(sid(LEASED))));
      case REMOVED_FROM_THE_CLUSTER -> stage.nodes.remove(LOST);
    }
  }

  private void bringUnderHa(String guest, Way way) {
    switch (way) {
      case ADDED, NO_LONGER_IGNORED -> {}
      case ADDED_AS_STOPPED_THEN_STARTED, MOVED_THERE_BY_HAND ->
          stage.service(guest, "node3", RequestedState.STOPPED).rounds(LONG);
      case ADDED_AGAIN_BEFORE_A_MASTER_NOTICED -> stage.queue.add("re-add " + guest);
    }
    stage.service(guest, "node3", RequestedState.STARTED);
  }

  @Test
  void aStorageDoesNotCoverAGuestWhoseDisksItWasNotAskedAbout() {
    stage.at("node3").up = false;
    stage.narrowProofs.put(LOST, new ProofScope.FencedDisks(Set.of(sid("vm:999"))));
    stage.rounds(LONG);

    assertThat(stage.record(LEASED).node()).as("its lock was only broken").isEqualTo(LOST);
    assertThat(stage.status.uncovered()).containsExactly(sid(LEASED));
  }

  @Test
  void aGuestThatWaitedContinuesWhenItsNodeReturns() {
    stage.at("node3").running.add(sid("vm:102"));
    stage.at("node3").up = false;
    stage.service("vm:102", "node3", RequestedState.STARTED).rounds(3);
    assertThat(stage.status.uncovered()).containsExactly(sid("vm:102"));

    stage.at("node3").up = true;
    stage.rounds(3);

    assertThat(stage.record("vm:102").running()).isTrue();
    assertThat(stage.status.uncovered()).isEmpty();
  }

  @Test
  void aNewGuestThatHasNotStartedIsCoveredOnceItsNodeHasSeenIt() {
    stage.waitingFor.add(sid("vm:102"));
    stage.service("vm:102", "node4", RequestedState.STARTED).rounds(3);

    stage.powerOff("node4");
    stage.rounds(LONG);

    assertThat(stage.record("vm:102").node()).isNotEqualTo(node("node4"));
  }

  @Test
  void anAcknowledgementOutlastsACleanPowerOff() {
    stage.waitingFor.add(sid("vm:102"));
    stage.service("vm:102", "node3", RequestedState.STARTED).rounds(3);

    lose(Loss.CLEAN_POWER_OFF);
    stage.rounds(3);

    assertThat(stage.record("vm:102").node()).isNotEqualTo(LOST);
  }

  private void aGuestInErrorRunsInMaintenance() {
    stage.stopsFail.add(sid(LEASED));
    stage.request(LEASED, RequestedState.STOPPED);
    stage.secondsUntil(() -> stage.state(LEASED) == ServiceState.ERROR);
    stage.queue.add("enable-node-maintenance node3");
    stage.rounds(10);
    assertThat(stage.runs(LEASED, "node3")).isTrue();
  }

  @Test
  void aNodeInMaintenanceKeepsItsLeaseForAGuestInError() {
    aGuestInErrorRunsInMaintenance();

    assertThat(stage.holdsLock("node3")).isTrue();
    assertThat(stage.at("node3").watchdogs).contains("lrm");
  }

  @Test
  void aDaemonThatStopsThereFirstSaysThatItsGuestIsUnguarded() {
    aGuestInErrorRunsInMaintenance();
    stage.at("node3").lrmShutdown =
        new ShutdownRequest(ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.FAILOVER);
    stage.secondsUntil(() -> !stage.at("node3").lrmRuns);
    assertThat(stage.at("node3").watchdogs).doesNotContain("lrm");
    stage.at("node3").up = false;

    stage.request(LEASED, RequestedState.DISABLED);
    stage.rounds(3);
    stage.request(LEASED, RequestedState.STARTED);
    stage.rounds(LONG);

    assertThat(stage.lrmStatuses.get(LOST).unguarded()).isTrue();
    assertThat(stage.services.get(sid(LEASED)).home()).isEqualTo(LOST);
  }

  @Test
  void anIdleNodeAcknowledgesAStoppedGuestThatWasMovedThereByHand() {
    stage.service("vm:102", "node2", RequestedState.STOPPED).rounds(5);
    stage.service("vm:102", "node4", RequestedState.STOPPED).rounds(5);

    stage.powerOff("node4");
    stage.request("vm:102", RequestedState.STARTED);
    stage.rounds(LONG);

    assertThat(stage.record("vm:102").node()).isNotEqualTo(node("node4"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"freeze", "ignore"})
  void disarmingThatTheLostNodeNeverSawKeepsItsLease(String mode) {
    stage.powerOff("node3");
    stage.queue.add("disarm-ha " + mode);
    stage.rounds(3);
    stage.queue.add("arm-ha");
    stage.rounds(LONG);

    assertThat(stage.record(LEASED).node()).isNotEqualTo(LOST);
  }

  @Test
  void aGuestThatIsRecoveredToItsOwnNodeKeepsItsConfigurationAsItIs() {
    Stream.of("node1", "node2", "node4", "node5")
        .forEach(name -> stage.queue.add("enable-node-maintenance " + name));
    stage.rounds(5);
    stage.at("node3").up = false;
    stage.secondsUntil(() -> stage.state(LEASED) == ServiceState.RECOVERY);

    stage.at("node3").up = true;
    stage.rounds(5);

    assertThat(stage.serviceChanges).contains("recovery started");
    assertThat(stage.record(LEASED).node()).isEqualTo(LOST);
    assertThat(stage.moves).isEmpty();
  }
}
