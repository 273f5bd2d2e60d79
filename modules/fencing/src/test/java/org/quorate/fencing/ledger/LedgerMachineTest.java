package org.quorate.fencing.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.fencing.ledger.AgentOutcome.OFF;
import static org.quorate.fencing.ledger.AgentOutcome.ON;
import static org.quorate.fencing.ledger.AgentOutcome.UNKNOWN;
import static org.quorate.fencing.ledger.Evidence.Kind.FENCE_AGENT_OFF;
import static org.quorate.fencing.ledger.Evidence.Kind.FENCE_FAILED;
import static org.quorate.fencing.ledger.Evidence.Kind.LEASE_EXPIRED;
import static org.quorate.fencing.ledger.Evidence.Kind.MEMBERSHIP_LOST;
import static org.quorate.fencing.ledger.Evidence.Kind.OPERATOR_CONFIRMED;
import static org.quorate.fencing.ledger.Evidence.Kind.READ_BACK_OFF;

import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.Lease;

/** Scenarios of one lost node that show what is required to consider it dead. */
class LedgerMachineTest {
  private static final FenceDevice BMC = new FenceDevice("bmc", 1);

  @Test
  void offAndTwoReadBacksProveTheNodeOff() {
    World world = new World().devices(BMC).member().lost();
    assertThat(world.ran()).isEmpty();
    world.after(299);
    assertThat(world.ran()).isEmpty();
    world.after(1).answer("bmc", OFF).answer("bmc", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
    world.after(100).answer("bmc", OFF);
    assertThat(world.ledger.provenOff().orElseThrow().proof()).isEqualTo(Proof.FENCE_AGENT);
    assertThat(world.ran()).isEqualTo("bmc:OFF bmc:STATUS bmc:STATUS");
    assertThat(world.kinds())
        .containsExactly(MEMBERSHIP_LOST, FENCE_AGENT_OFF, READ_BACK_OFF, READ_BACK_OFF);
  }

  @Test
  void aNodeThatNoLinkReachesIsSwitchedOffAtOnce() {
    World world = new World().devices(BMC).member();
    world.give(new LedgerInput.View(true, false, true, true, LinkReachability.NONE)).after(0);
    assertThat(world.ran()).isEqualTo("bmc:OFF");
  }

  @Test
  void aNodeWhoseCorosyncEndedInOrderHasTimeToStartItAgain() {
    World world = new World().devices(BMC).member();
    world.give(new LedgerInput.View(true, false, true, true, LinkReachability.SOME)).after(7_999);
    assertThat(world.ran()).isEmpty();
    assertThat(world.ledger.wakeAtMs(World.POLICY)).isEqualTo(world.nowMs + 1);
    assertThat(world.after(1).ran()).isEqualTo("bmc:OFF");
  }

  @Test
  void aNodeThatIsBackWithinItsDelayKeepsItsPower() {
    LedgerInput.View lost =
        new LedgerInput.View(true, false, true, true, LinkReachability.NONE, 4_000, false);
    World world = new World().devices(BMC).member().give(lost).after(3_999);
    assertThat(world.ledger.wakeAtMs(World.POLICY)).isEqualTo(world.nowMs + 1);
    assertThat(world.member().give(lost).after(3_999).ran()).isEmpty();
    assertThat(world.after(1).ran()).isEqualTo("bmc:OFF");
  }

  @Test
  void anUnverifiedDeviceIsNotSwitchedAndTheLedgerSaysSoOnce() {
    World world = new World().devices(new FenceDevice("bmc", 1, false, false)).lost();
    assertThat(world.after(300).after(60_000).ran()).isEmpty();
    assertThat(world.phase()).isEqualTo("Waiting");
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, FENCE_FAILED);
    assertThat(world.ledger.evidence().getLast().detail()).startsWith("bmc: not verified");
  }

  @Test
  void oneUnverifiedPowerSupplyLeavesTheFallback() {
    FenceDevice unverified = new FenceDevice("b", 1, false, false);
    World world = new World().devices(new FenceDevice("a", 1), unverified, new FenceDevice("c", 2));
    assertThat(world.lost().after(300).ran()).isEqualTo("c:OFF");
  }

  @Test
  void aDeviceThatLosesItsVerificationProvesNothingWithItsLastAnswer() {
    World world = new World().devices(BMC).lost().after(300);
    world.answer("bmc", OFF).answer("bmc", OFF).after(100);
    world.devices(new FenceDevice("bmc", 1, false, false)).answer("bmc", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
  }

  @Test
  void waitingForABusyDeviceIsNoAttempt() {
    World world = new World().devices(BMC).lost().after(300);
    long run = world.runs().getFirst().run();
    world.give(new LedgerInput.AgentQueued(run)).after(2 * World.POLICY.agentTimeoutMs());
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST);
    world.give(new LedgerInput.AgentStarted(run));
    assertThat(world.ledger.wakeAtMs(World.POLICY))
        .isEqualTo(world.nowMs + World.POLICY.agentTimeoutMs());
    world.after(100).answer("bmc", UNKNOWN).after(500);
    assertThat(world.ran()).isEqualTo("bmc:OFF bmc:OFF");
  }

  @Test
  void theFallbackStartsBesideASilentBmcAndEitherMayProve() {
    for (String answering : new String[] {"bmc", "pdu"}) {
      World world = new World().devices(BMC, new FenceDevice("pdu", 2)).lost().after(300);
      assertThat(world.ledger.wakeAtMs(World.POLICY)).isEqualTo(world.nowMs + 5_000);
      assertThat(world.after(4_999).ran()).isEqualTo("bmc:OFF");
      assertThat(world.after(1).ran()).isEqualTo("bmc:OFF pdu:OFF");
      world.answer(answering, OFF).answer(answering, OFF).after(100).answer(answering, OFF);
      assertThat(world.ledger.provenOff()).isPresent();
      assertThat(world.cancelled()).hasSize(1);
    }
  }

  @Test
  void aSlowBmcThatAnswersNeedsNoFallback() {
    World world = new World().devices(BMC, new FenceDevice("pdu", 2)).lost().after(300);
    for (int i = 0; i < 3; i++) {
      world.after(4_000).answer("bmc", OFF);
    }
    assertThat(world.ledger.provenOff()).isPresent();
    assertThat(world.ran()).doesNotContain("pdu");
  }

  @Test
  void aDeviceMayTakeAsLongForOffAsItsOptionsAsk() {
    World world = new World().devices(new FenceDevice("bmc", 1, false, true, 90_000)).lost();
    assertThat(world.after(300).after(89_999).cancelled()).isEmpty();
    assertThat(world.runs().getFirst().timeoutMs()).isEqualTo(90_000);
    assertThat(world.after(1).cancelled()).hasSize(1);
  }

  @Test
  void aDeviceThatSaysOnStartsAgain() {
    World world = new World().devices(BMC).lost().after(300);
    world.answer("bmc", OFF).answer("bmc", OFF).after(100).answer("bmc", ON);
    assertThat(world.ledger.provenOff()).isEmpty();
    world.after(500).answer("bmc", OFF).answer("bmc", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
    world.after(100).answer("bmc", OFF);
    assertThat(world.ledger.provenOff()).isPresent();
  }

  @Test
  void anUnknownOutcomeIsNeverTakenAsOff() {
    World world = new World().devices(BMC).lost().after(300).answer("bmc", UNKNOWN);
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, FENCE_FAILED);
    world.after(500);
    assertThat(world.ran()).isEqualTo("bmc:OFF bmc:OFF");
  }

  @Test
  void aSilentAgentIsGivenUpAndItsLateAnswerIgnored() {
    World world = new World().devices(BMC).lost().after(300);
    long silent = world.runs().getFirst().run();
    world.after(World.POLICY.agentTimeoutMs());
    assertThat(world.cancelled()).containsExactly(silent);
    world.give(new LedgerInput.AgentAnswered(silent, OFF, "")).after(500).answer("bmc", OFF);
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, FENCE_FAILED, FENCE_AGENT_OFF);
  }

  @Test
  void twoPowerSuppliesMustBothBeOff() {
    World world =
        new World().devices(new FenceDevice("a", 1), new FenceDevice("b", 1)).lost().after(300);
    assertThat(world.ran()).isEqualTo("a:OFF b:OFF");
    world.answer("a", OFF).answer("a", OFF).after(100).answer("a", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
    world.answer("b", OFF).answer("b", OFF).after(100).answer("b", OFF);
    assertThat(world.ledger.provenOff()).as("'a' was read before 'b' was off").isEmpty();
    assertThat(world.answer("a", OFF).ledger.provenOff()).isPresent();
  }

  @Test
  void aPowerSupplyThatCameBackBeforeTheOtherWentOffIsSwitchedOffAgain() {
    World world =
        new World().devices(new FenceDevice("a", 1), new FenceDevice("b", 1)).lost().after(300);
    world.answer("a", OFF).answer("a", OFF).after(100).answer("a", OFF);
    world.answer("b", OFF).answer("a", ON).answer("b", OFF).after(100).answer("b", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
    world.after(500).answer("a", OFF).answer("a", OFF).after(100).answer("a", OFF);
    assertThat(world.answer("b", OFF).ledger.provenOff()).isPresent();
  }

  @Test
  void aReadBackThatBeganBeforeTheOtherPowerSupplyWentOffIsNotTheLast() {
    World world =
        new World().devices(new FenceDevice("a", 1), new FenceDevice("b", 1)).lost().after(300);
    world.answer("a", OFF).answer("a", OFF).after(100);
    world.answer("b", OFF).answer("a", OFF).answer("b", OFF).after(100).answer("b", OFF);
    assertThat(world.ledger.provenOff()).isEmpty();
    assertThat(world.answer("a", OFF).ledger.provenOff()).isPresent();
  }

  @Test
  void theFallbackHasItsTurnAfterTheFirstGaveUpAndThenTheFirstAgain() {
    World world =
        new World().devices(new FenceDevice("pdu", 2), new FenceDevice("bmc", 1)).lost().after(300);
    world.answer("bmc", UNKNOWN).after(500).answer("bmc", UNKNOWN).after(1000);
    world.answer("bmc", UNKNOWN);
    assertThat(world.ran()).isEqualTo("bmc:OFF bmc:OFF bmc:OFF pdu:OFF");
    world.answer("pdu", UNKNOWN).after(500).answer("pdu", UNKNOWN).after(1000);
    world.answer("pdu", UNKNOWN).after(2000);
    assertThat(world.ran()).endsWith("pdu:OFF bmc:OFF");
  }

  @Test
  void aBmcThatAnswersNothingDoesNotDelayTheNextPriorityAndProvesNothing() {
    World world =
        new World()
            .devices(BMC, new FenceDevice("next", 2), new FenceDevice("last", 3))
            .lost()
            .after(300);
    LedgerInput silent = new LedgerInput.DeviceSilent(world.runs().getFirst().run());
    assertThat(world.give(silent).give(silent).ran()).isEqualTo("bmc:OFF next:OFF");
    assertThat(world.cancelled()).isEmpty();
    assertThat(world.ledger.provenOff()).isEmpty();
  }

  @Test
  void aBmcIsProbedFromTheFirstSuspicionUntilTheProofOrTheFallback() {
    World world = new World().devices(BMC, new FenceDevice("pdu", 2)).member();
    assertThat(world.ledger.worthProbing(false)).isEmpty();
    assertThat(world.ledger.worthProbing(true)).containsExactly("bmc");
    assertThat(world.lost().ledger.worthProbing(true)).containsExactly("bmc");
    assertThat(world.after(300).ledger.worthProbing(false)).containsExactly("bmc");
    world.give(new LedgerInput.DeviceSilent(world.runs().getFirst().run()));
    assertThat(world.ledger.worthProbing(true)).isEmpty();
    world.give(new LedgerInput.LeaseExpired("taken", Long.MAX_VALUE));
    assertThat(world.ledger.provenOff()).isPresent();
    assertThat(world.ledger.worthProbing(true)).isEmpty();
    world.member().devices(BMC, new FenceDevice("storage", 2, true, true));
    assertThat(world.ledger.worthProbing(true)).isEmpty();
  }

  @Test
  void silenceChangesNothingWithoutAnotherPowerSwitchOrForALaterLoss() {
    World world = new World().devices(BMC).lost().after(300);
    LedgerInput silent = new LedgerInput.DeviceSilent(world.runs().getFirst().run());
    assertThat(world.give(silent).ran()).isEqualTo("bmc:OFF");
    world.devices(BMC, new FenceDevice("ceph", 2, true, true));
    assertThat(world.give(silent).ran()).isEqualTo("bmc:OFF");
    world.member().devices(BMC, new FenceDevice("pdu", 2)).lost().after(300);
    assertThat(world.give(silent).ran()).isEqualTo("bmc:OFF bmc:OFF");
  }

  @Test
  void theFallbackHasItsTurnAsSoonAsTheFirstFailedSlowly() {
    FenceDevice fallback = new FenceDevice("pdu", 2);
    World world = new World().devices(BMC, fallback).lost().after(300);
    world.after(5_000).answer("bmc", UNKNOWN).after(0);
    assertThat(world.ran()).isEqualTo("bmc:OFF pdu:OFF");
  }

  @Test
  void aNodeThatReturnsVoidsEverythingAndIsNotShot() {
    World world = new World().devices(BMC).lost().after(300);
    long running = world.runs().getFirst().run();
    world.member();
    assertThat(world.cancelled()).containsExactly(running);
    assertThat(world.ledger.evidence()).isEmpty();
    assertThat(world.ledger.history()).hasSize(1);
    assertThat(world.ledger.history().getFirst().getLast().kind())
        .isEqualTo(Evidence.Kind.RETURNED);
  }

  @Test
  void theProofIsVoidWhenTheProvenNodeReturns() {
    World world = new World().devices(BMC).lost().after(300);
    world.give(new LedgerInput.OperatorConfirmed("root@pam"));
    assertThat(world.ledger.provenOff()).isPresent();
    assertThat(world.member().ledger.provenOff()).isEmpty();
    assertThat(world.lost().ledger.provenOff()).isEmpty();
  }

  @Test
  void theMinorityShootsNobodyAndBelievesNobodyDead() {
    World world = new World().devices(BMC).member();
    world.give(new LedgerInput.View(false, false, true, true)).after(10_000);
    world.give(new LedgerInput.LeaseExpired("lock of node1", world.nowMs));
    assertThat(world.ran()).isEmpty();
    assertThat(world.ledger.provenOff()).isEmpty();
    assertThat(world.ledger.evidence()).isEmpty();
  }

  @Test
  void losingQuorumEndsTheShooting() {
    World world = new World().devices(BMC).lost().after(300);
    world.give(new LedgerInput.View(false, false, true, true));
    assertThat(world.cancelled()).hasSize(1);
    world.lost().after(299);
    assertThat(world.runs()).hasSize(1);
    world.after(1);
    assertThat(world.runs()).hasSize(2);
  }

  @Test
  void aNodeThatWentDownOrderlyIsNotShot() {
    World world = new World().devices(BMC).member();
    world.give(new LedgerInput.View(true, false, true, false)).after(60_000);
    assertThat(world.ran()).isEmpty();
    assertThat(world.phase()).isEqualTo("Waiting");
  }

  @Test
  void whoeverComesOnDutyTakesOver() {
    World world = new World().devices(BMC);
    world.give(new LedgerInput.View(true, false, false, true)).after(300);
    assertThat(world.ran()).isEmpty();
    world.lost();
    assertThat(world.ran()).isEqualTo("bmc:OFF");
  }

  @Test
  void withoutDevicesTheLeaseProves() {
    World world = new World().devices().lost().after(300);
    world.after(120_000).give(new LedgerInput.LeaseExpired("ha_agent_node1_lock", world.nowMs));
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, LEASE_EXPIRED);
    assertThat(world.ledger.provenOff().orElseThrow().proof()).isEqualTo(Proof.LEASE);
  }

  /** The master that took it was paused, and the node has been back since. */
  @Test
  void aLockThatWasTakenBeforeThisAbsenceProvesNothing() {
    World world = new World().devices();
    long takenMs = world.nowMs;
    world.after(200_000).lost().after(300);

    world.give(new LedgerInput.LeaseExpired("ha_agent_node1_lock", takenMs));

    assertThat(world.ledger.provenOff()).isEmpty();
  }

  @Test
  void anOperatorsWordEndsTheAgents() {
    World world = new World().devices(BMC).lost().after(300);
    world.give(new LedgerInput.OperatorConfirmed("root@pam"));
    assertThat(world.cancelled()).hasSize(1);
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, OPERATOR_CONFIRMED);
  }

  @Test
  void changedDevicesStartOver() {
    World world = new World().devices(BMC).lost().after(300).answer("bmc", OFF);
    world.devices(new FenceDevice("pdu", 1)).after(0);
    assertThat(world.ran()).isEqualTo("bmc:OFF bmc:STATUS pdu:OFF");
    assertThat(world.cancelled()).hasSize(1);
  }

  @Test
  void aPromiseCountsFromTheTimeThatItNames() {
    World world = new World().member().after(9_000).lost();
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000), OptionalLong.of(2_000)));
    long deadline = Lease.deadlineMs(50_000);
    assertThat(world.after(deadline - 8_001).phase()).isEqualTo("Waiting");
    assertThat(world.after(1).phase()).isEqualTo("ProvenOff");
  }

  @Test
  void aPromisedLeaseProvesWhenItIsOverAndNotBefore() {
    World world = new World().member().lost().after(300);
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000)));
    long deadline = Lease.deadlineMs(50_000);
    assertThat(world.ledger.wakeAtMs(World.POLICY)).isEqualTo(1_000 + deadline);
    assertThat(world.after(deadline - 301).phase()).isEqualTo("Waiting");
    assertThat(world.after(1).phase()).isEqualTo("ProvenOff");
    assertThat(world.ledger.evidence().getLast().detail())
        .isEqualTo("missing for 52.0 s, longer than its lease of 50.0 s allows");
  }

  @Test
  void whileTheNodeIsAMemberItsPromiseMeansNothingAndEachAbsenceCountsAnew() {
    World world = new World().member();
    world.give(new LedgerInput.Promise(OptionalLong.of(1_000)));
    assertThat(world.lost().after(3_600_000).phase()).isEqualTo("Waiting");
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000)));
    assertThat(world.after(0).phase()).isEqualTo("ProvenOff");
    world.member().lost();
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000)));
    assertThat(world.after(50_000).phase()).isEqualTo("Waiting");
  }

  @Test
  void aSurvivorThatLostQuorumItselfCountsFromItsReturn() {
    World world = new World().member().lost();
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000))).after(50_000);
    world.give(new LedgerInput.View(false, false, true, true)).after(5_000);
    world.lost().give(new LedgerInput.Promise(OptionalLong.of(50_000)));
    assertThat(world.after(Lease.deadlineMs(50_000) - 1).phase()).isEqualTo("Waiting");
    assertThat(world.after(1).phase()).isEqualTo("ProvenOff");
  }

  /** With a QDevice, each round delivers the promise before the view. */
  @Test
  void aPromiseDoesNotFenceOnTheViewOfTheRoundBefore() {
    for (LedgerInput.View now :
        List.of(
            new LedgerInput.View(false, false, true, true),
            new LedgerInput.View(true, false, false, true),
            new LedgerInput.View(true, false, true, false))) {
      World world = new World().devices(BMC).member().lost();
      world.nowMs += 10_000;
      world.give(new LedgerInput.Promise(OptionalLong.of(50_000))).give(now).after(0);
      assertThat(world.ran()).as("%s", now).isEmpty();
    }
  }

  @Test
  void aPromiseThatIsTakenBackProvesNothing() {
    World world = new World().member().lost();
    world.give(new LedgerInput.Promise(OptionalLong.of(50_000)));
    world.give(new LedgerInput.Promise(OptionalLong.empty()));
    assertThat(world.after(3_600_000).phase()).isEqualTo("Waiting");
  }

  @Test
  void aNodesOwnAnswerReplacesItsDeviceOnlyIfItWasAskedDuringThisAbsence() {
    LedgerInput promise = new LedgerInput.Promise(OptionalLong.of(50_000));
    LedgerInput spared =
        new LedgerInput.View(true, false, false, true, LinkReachability.NONE, 4_000, false);
    World world = new World().devices(BMC).member().give(spared);
    long lostMs = world.nowMs;
    LedgerInput held = new LedgerInput.GuestsHeld(lostMs + 1);
    assertThat(world.give(promise).after(3_999).give(held).phase()).isEqualTo("Settling");
    assertThat(world.after(1).give(new LedgerInput.GuestsHeld(lostMs)).phase())
        .as("an old question")
        .isEqualTo("Waiting");
    assertThat(world.give(new LedgerInput.Promise(OptionalLong.empty())).give(held).phase())
        .as("no promise")
        .isEqualTo("Waiting");
    assertThat(world.give(promise).devices().give(held).phase())
        .as("no device")
        .isEqualTo("Waiting");
    assertThat(world.devices(BMC).give(held).ledger.provenOff().orElseThrow().proof())
        .isEqualTo(Proof.LEASE);
    assertThat(world.kinds()).containsExactly(MEMBERSHIP_LOST, Evidence.Kind.GUESTS_HELD);
    assertThat(world.ran()).isEmpty();
  }
}
