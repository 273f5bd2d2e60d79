package org.quorate.ha.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.ledger.ProofScope;
import org.quorate.ha.LockName;
import org.quorate.ha.NodeReading;
import org.quorate.ha.fencing.FencingDuty.Decision;
import org.quorate.ha.fencing.FencingDuty.Memory;
import org.quorate.ha.fencing.FencingDuty.Situation;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * Exactly one node starts fencing, the next one takes over, and a node that left cleanly is never
 * fenced.
 */
class FencingDutyTest {
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");
  private static final NodeName THREE = new NodeName("node3");

  private static final ServiceId GUEST = ServiceId.parse("vm:100");

  /** Each holds its agent lock, node1 the manager's, and node3 has a guest that is to run. */
  private static Situation at(long nowMs, NodeName self, NodeName master, boolean... members) {
    List<NodeReading> nodes =
        List.of(
            new NodeReading(ONE, 1, members[0], members[0]),
            new NodeReading(TWO, 2, members[1], members[1]),
            new NodeReading(THREE, 3, members[2], members[2]));
    return new Situation(
        nowMs,
        self,
        true,
        nodes,
        status(master, null, ServiceRecord.of(ServiceState.STARTED, THREE, "uid")),
        Set.of(),
        Map.of(
            ONE, held(Map.of(LockName.MANAGER, "m1", LockName.agent(ONE), "a1")),
            THREE, held(Map.of(LockName.agent(THREE), "a3"))),
        true);
  }

  private static Loss held(Map<LockName, String> locks) {
    return new Loss(locks, false, Optional.empty(), true, Optional.empty());
  }

  private static Optional<Loss.PastProof> poweredOff(Set<String> locks) {
    return Optional.of(new Loss.PastProof(ProofScope.HOST, locks, 0));
  }

  private static ManagerStatus status(
      NodeName master, @Nullable Disarm disarm, ServiceRecord guest) {
    return new ManagerStatus(master, 0, Map.of(), Map.of(GUEST, guest), Set.of(), disarm, Map.of());
  }

  private static Situation with(Situation now, ManagerStatus status) {
    return new Situation(
        now.nowMs(),
        now.self(),
        now.quorate(),
        now.nodes(),
        status,
        now.unwanted(),
        now.losses(),
        now.leasesCount());
  }

  private static Situation with(Situation now, NodeName lost, Loss loss) {
    return new Situation(
        now.nowMs(),
        now.self(),
        now.quorate(),
        now.nodes(),
        now.status(),
        now.unwanted(),
        Map.of(lost, loss),
        now.leasesCount());
  }

  private static Decision decide(Situation now) {
    return FencingDuty.decide(Memory.initial(), now);
  }

  @Test
  void theMasterBeginsAtOnceAndTheOthersWaitForTheirTurn() {
    Decision master = FencingDuty.decide(Memory.initial(), at(1000, TWO, TWO, true, true, false));
    assertThat(master.onDuty()).containsExactly(THREE);
    assertThat(master.needed()).containsExactly(THREE);
    assertThat(master.toSwitchOff()).containsExactly(THREE);

    Decision other = FencingDuty.decide(Memory.initial(), at(1000, ONE, TWO, true, true, false));
    assertThat(other.onDuty()).isEmpty();
    assertThat(other.askAgainAtMs()).hasValue(1000 + FencingDuty.NEXT_TURN_MS);
    other =
        FencingDuty.decide(
            other.memory(), at(1000 + FencingDuty.NEXT_TURN_MS, ONE, TWO, true, true, false));
    assertThat(other.onDuty()).containsExactly(THREE);
  }

  @Test
  void aNodeThatIsOnlineBeforeItsMembershipIsReportedIsNotPoweredOff() {
    Situation lost = at(1000, TWO, TWO, true, true, false);
    List<NodeReading> nodes =
        List.of(lost.nodes().get(0), lost.nodes().get(1), new NodeReading(THREE, 3, true, false));

    Decision joining =
        decide(new Situation(1000, TWO, true, nodes, lost.status(), Set.of(), lost.losses(), true));

    assertThat(joining.toSwitchOff()).isEmpty();
    assertThat(FencingDuty.decide(joining.memory(), lost).toSwitchOff()).containsExactly(THREE);
  }

  @Test
  void aNodeWhoseTreeMayBeOutdatedPowersNobodyOff() {
    Situation lost = at(1000, TWO, TWO, true, true, false);

    Decision readOnly =
        decide(
            new Situation(
                1000,
                TWO,
                true,
                true,
                lost.nodes(),
                lost.status(),
                Set.of(),
                lost.losses(),
                true,
                Sites.NONE,
                Map.of()));

    assertThat(readOnly.toSwitchOff()).isEmpty();
    assertThat(FencingDuty.decide(readOnly.memory(), lost).toSwitchOff()).containsExactly(THREE);
  }

  @Test
  void aLostMasterIsFencedByTheLowestMember() {
    assertThat(FencingDuty.decide(Memory.initial(), at(0, TWO, ONE, false, true, true)).onDuty())
        .containsExactly(ONE);
    assertThat(FencingDuty.decide(Memory.initial(), at(0, THREE, ONE, false, true, true)).onDuty())
        .isEmpty();
  }

  @Test
  void aNodeWithoutLocksLeftOrderly() {
    Decision decision = FencingDuty.decide(Memory.initial(), at(0, ONE, ONE, true, false, true));
    assertThat(decision.needed()).isEmpty();
  }

  @Test
  void aNodeThatWasLostWhileItWasDisarmedIsFencedOnceTheClusterIsArmed() {
    assertThat(withTwoUnguarded(null, ServiceState.STARTED).needed()).containsExactly(TWO);
    assertThat(withTwoUnguarded(IGNORING, ServiceState.STARTED).needed()).isEmpty();
    assertThat(withTwoUnguarded(null, ServiceState.FREEZE).needed())
        .as("its guests wait for it to return")
        .isEmpty();
  }

  private static final Disarm IGNORING = new Disarm(Disarm.Mode.IGNORE, Disarm.Phase.DISARMED);

  private static Decision withTwoUnguarded(@Nullable Disarm disarm, ServiceState state) {
    Situation lost = at(0, ONE, ONE, true, false, true);
    return decide(
        with(
            with(lost, status(ONE, disarm, ServiceRecord.of(state, TWO, "uid"))),
            TWO,
            new Loss(Map.of(), true, Optional.empty(), true, Optional.empty())));
  }

  @Test
  void aNodeWhosePowerNobodyNeedsToCutIsWaitedForByItsLease() {
    Situation lost = at(0, ONE, ONE, true, true, false);
    for (ServiceRecord elsewhere :
        List.of(
            ServiceRecord.of(ServiceState.STARTED, TWO, "uid"),
            ServiceRecord.of(ServiceState.ERROR, THREE, "uid"),
            ServiceRecord.of(ServiceState.FREEZE, THREE, "uid"))) {
      Decision decision = decide(with(lost, status(ONE, null, elsewhere)));
      assertThat(decision.needed()).as("its lock is still there").containsExactly(THREE);
      assertThat(decision.toSwitchOff()).as("%s", elsewhere.state()).isEmpty();
    }
    Situation stopped =
        new Situation(
            0, ONE, true, lost.nodes(), lost.status(), Set.of(GUEST), lost.losses(), true);
    assertThat(decide(stopped).toSwitchOff()).as("its guest is not to run").isEmpty();
    ServiceRecord arriving = ServiceRecord.of(ServiceState.MIGRATE, TWO, "uid").withTarget(THREE);
    assertThat(decide(with(lost, status(ONE, null, arriving))).toSwitchOff())
        .containsExactly(THREE);
  }

  @Test
  void aLostMasterIsSwitchedOffOnlyForGuestsThatWaitForANewOne() {
    assertThat(decide(at(0, TWO, ONE, false, true, true)).toSwitchOff()).isEmpty();
    assertThat(decide(at(0, TWO, ONE, false, true, false)).toSwitchOff())
        .containsExactly(ONE, THREE);
    ServiceRecord homeless = ServiceRecord.of(ServiceState.RECOVERY, TWO, "uid");
    assertThat(
            decide(with(at(0, TWO, ONE, false, true, true), status(ONE, null, homeless)))
                .toSwitchOff())
        .containsExactly(ONE);
  }

  @Test
  void whoeverProvedItNobodySwitchesItOffAgainForTheSameLoss() {
    Situation lost = at(60_000, TWO, TWO, true, true, false);
    Map<LockName, String> locks = Map.of(LockName.agent(THREE), "a3");
    Decision told =
        decide(
            with(
                lost,
                THREE,
                new Loss(locks, false, Optional.empty(), true, poweredOff(Set.of("a3", "m3")))));
    assertThat(told.toSwitchOff()).isEmpty();
    assertThat(told.provenBefore()).containsOnlyKeys(THREE);

    Decision next =
        decide(
            with(
                lost,
                THREE,
                new Loss(locks, false, Optional.empty(), true, poweredOff(Set.of("a2")))));
    assertThat(next.toSwitchOff()).as("it took its lock since: a second loss").hasSize(1);
    assertThat(next.provenBefore()).isEmpty();

    Map<LockName, String> unread = Map.of(LockName.agent(THREE), Loss.UNKNOWN_DIGEST);
    Loss unknown =
        new Loss(unread, false, Optional.empty(), true, poweredOff(Set.of(Loss.UNKNOWN_DIGEST)));
    assertThat(decide(with(lost, THREE, unknown)).provenBefore()).isEmpty();
  }

  @Test
  void theProofOfANodeWithoutLocksCountsForWhoSawItCome() {
    ServiceRecord there = ServiceRecord.of(ServiceState.STARTED, TWO, "uid");
    Situation lost = with(at(0, ONE, ONE, true, false, true), status(ONE, null, there));
    Situation unproven =
        with(lost, TWO, new Loss(Map.of(), true, Optional.empty(), true, Optional.empty()));
    Situation proven =
        with(lost, TWO, new Loss(Map.of(), true, Optional.empty(), true, poweredOff(Set.of())));
    Decision first = decide(unproven);
    assertThat(first.toSwitchOff()).containsExactly(TWO);
    Decision told = FencingDuty.decide(first.memory(), proven);
    assertThat(told.provenBefore()).containsOnlyKeys(TWO);
    assertThat(told.toSwitchOff()).isEmpty();

    Decision newcomer = decide(proven);
    assertThat(newcomer.provenBefore()).as("the proof may be an earlier loss's").isEmpty();
    assertThat(newcomer.toSwitchOff()).containsExactly(TWO);
    Memory alone = FencingDuty.decide(first.memory(), withoutQuorum(unproven)).memory();
    assertThat(FencingDuty.decide(alone, proven).provenBefore()).isEmpty();
  }

  @Test
  void whatThisNodeProvedStandsWhenItCouldNotTellTheOthersForWantOfQuorum() {
    Situation lost = at(0, ONE, ONE, true, true, false);
    Map<LockName, String> locks = Map.of(LockName.agent(THREE), "a3");
    Memory proved =
        decide(
                with(
                    lost,
                    THREE,
                    new Loss(locks, false, Optional.of(ProofScope.HOST), true, Optional.empty())))
            .memory();
    Memory alone = FencingDuty.decide(proved, withoutQuorum(lost)).memory();
    Situation again = at(20_000, ONE, ONE, true, true, false);
    Decision quorateAgain = FencingDuty.decide(alone, again);
    assertThat(quorateAgain.provenBefore()).containsOnlyKeys(THREE);
    assertThat(quorateAgain.toSwitchOff()).isEmpty();

    Memory back = FencingDuty.decide(alone, at(20_000, ONE, ONE, true, true, true)).memory();
    Decision second = FencingDuty.decide(back, at(60_000, ONE, ONE, true, true, false));
    assertThat(second.provenBefore()).isEmpty();
    assertThat(second.toSwitchOff()).containsExactly(THREE);
  }

  @Test
  void whoHasNotReadTheLedgerYetWaitsForItButNotForEver() {
    Situation lost = at(0, ONE, ONE, true, true, false);
    Loss unread =
        new Loss(
            Map.of(LockName.agent(THREE), "a3"), false, Optional.empty(), false, Optional.empty());
    Decision first = decide(with(lost, THREE, unread));
    assertThat(first.toSwitchOff()).isEmpty();
    assertThat(first.askAgainAtMs()).hasValue(FencingDuty.LEDGER_MAX_MS);
    Situation later = at(FencingDuty.LEDGER_MAX_MS, ONE, ONE, true, true, false);
    assertThat(FencingDuty.decide(first.memory(), with(later, THREE, unread)).toSwitchOff())
        .containsExactly(THREE);
  }

  @Test
  void aReturnForgetsTheLoss() {
    Decision lost = FencingDuty.decide(Memory.initial(), at(0, ONE, TWO, true, true, false));
    Decision back = FencingDuty.decide(lost.memory(), at(9000, ONE, TWO, true, true, true));
    Decision again = FencingDuty.decide(back.memory(), at(11_000, ONE, TWO, true, true, false));
    assertThat(again.onDuty()).isEmpty();
  }

  @Test
  void withoutQuorumNobodyIsOnDuty() {
    Situation quorate = at(0, ONE, ONE, true, true, false);
    assertThat(FencingDuty.decide(Memory.initial(), withoutQuorum(quorate)).onDuty()).isEmpty();
  }

  @Test
  void whoWasAloneItselfGivesTheOthersAsMuchTimeToComeBack() {
    Memory memory = alone(Memory.initial(), 0);
    memory = alone(memory, 90_000);
    Decision back = FencingDuty.decide(memory, at(91_000, ONE, ONE, true, true, false));
    assertThat(back.onDuty()).isEmpty();
    assertThat(back.askAgainAtMs()).hasValue(91_000 + Outage.GATHERING_MAX_MS);
    assertThat(FencingDuty.decide(back.memory(), at(101_000, ONE, ONE, true, true, false)).onDuty())
        .containsExactly(THREE);

    Memory blink = alone(Memory.initial(), 0);
    Decision soon = FencingDuty.decide(blink, at(400, ONE, ONE, true, true, false));
    assertThat(soon.askAgainAtMs()).hasValue(800);
  }

  private static Memory alone(Memory memory, long nowMs) {
    Situation quorate = at(nowMs, ONE, ONE, true, false, false);
    return FencingDuty.decide(memory, withoutQuorum(quorate)).memory();
  }

  private static Situation withoutQuorum(Situation quorate) {
    return new Situation(
        quorate.nowMs(),
        quorate.self(),
        false,
        quorate.nodes(),
        quorate.status(),
        quorate.unwanted(),
        quorate.losses(),
        quorate.leasesCount());
  }

  @Test
  void aPromiseCountsForWhoWasLastSeenWhereLeasesCount() {
    Situation all = at(0, ONE, ONE, true, true, true);
    Situation lost = at(1, ONE, ONE, true, true, false);
    Memory pure = FencingDuty.decide(Memory.initial(), all).memory();
    assertThat(FencingDuty.decide(pure, lost).byLease()).containsExactly(THREE);
    assertThat(FencingDuty.decide(Memory.initial(), lost).byLease())
        .as("never seen by this daemon")
        .isEmpty();
    Situation beside =
        new Situation(0, ONE, true, all.nodes(), all.status(), Set.of(), all.losses(), false);
    Memory mixed = FencingDuty.decide(pure, beside).memory();
    assertThat(FencingDuty.decide(mixed, lost).byLease()).as("a foreign node was there").isEmpty();
  }

  private static Situation seeing(Situation now, boolean quorate, Set<NodeName> selfFencing) {
    return new Situation(
        now.nowMs(),
        now.self(),
        quorate,
        false,
        now.nodes(),
        now.status(),
        now.unwanted(),
        now.losses(),
        now.leasesCount(),
        Sites.NONE,
        selfFencing.stream().collect(Collectors.toMap(node -> node, _ -> SelfFencing.PENDING)));
  }

  @Test
  void aNodeIsNotPoweredOffWhileItAnswersThatItFencesItself() {
    Memory together = decide(at(0, TWO, TWO, true, true, true)).memory();
    Situation lost = at(1000, TWO, TWO, true, true, false);
    Situation answering = seeing(lost, true, Set.of(THREE));
    Decision spared = FencingDuty.decide(together, answering);
    assertThat(spared.toSwitchOff()).isEmpty();
    assertThat(spared.needed()).containsExactly(THREE);
    assertThat(FencingDuty.decide(spared.memory(), lost).toSwitchOff()).containsExactly(THREE);
    assertThat(decide(answering).toSwitchOff()).as("by a daemon that has just started").isEmpty();
    Situation twoQuorums =
        new Situation(1000, TWO, true, lost.nodes(), lost.status(), Set.of(), lost.losses(), false);
    assertThat(decide(seeing(twoQuorums, true, Set.of(THREE))).toSwitchOff())
        .as("where leases do not count")
        .containsExactly(THREE);
  }

  @Test
  void afterAnOutageOfAllNodesALateOneIsNeitherFencedNorRecovered() {
    Memory together = decide(at(0, TWO, TWO, true, true, true)).memory();
    Memory alone =
        FencingDuty.decide(
                together, seeing(at(1000, TWO, TWO, false, true, false), false, Set.of()))
            .memory();
    Memory back = FencingDuty.decide(alone, at(15_000, TWO, TWO, true, true, false)).memory();
    long endMs = 15_000 + Outage.RETURN_MS;
    Decision waiting = FencingDuty.decide(back, at(endMs - 1, TWO, TWO, true, true, false));
    assertThat(waiting.needed()).isEmpty();
    assertThat(waiting.toSwitchOff()).isEmpty();
    assertThat(waiting.askAgainAtMs()).hasValue(endMs);
    assertThat(
            FencingDuty.decide(waiting.memory(), at(endMs, TWO, TWO, true, true, false))
                .toSwitchOff())
        .containsExactly(THREE);

    Memory complete = FencingDuty.decide(back, at(20_000, TWO, TWO, true, true, true)).memory();
    assertThat(FencingDuty.decide(complete, at(26_000, TWO, TWO, true, true, false)).toSwitchOff())
        .as("a new failure")
        .containsExactly(THREE);
  }

  /** node3 has no lock any more, and a guest that the master lists as uncovered. */
  private static Situation uncovered(
      long nowMs, ProofScope proof, Map<NodeName, SelfFencing> answers) {
    Situation lost = at(nowMs, TWO, TWO, true, true, false);
    ManagerStatus status =
        new ManagerStatus(
            TWO,
            0,
            Map.of(),
            lost.status().services(),
            Set.of(),
            null,
            Map.of(ManagerStatus.UNCOVERED, List.of(GUEST.toString())));
    Loss loss = new Loss(Map.of(), false, Optional.of(proof), true, Optional.empty());
    return new Situation(
        nowMs,
        TWO,
        true,
        false,
        lost.nodes(),
        status,
        Set.of(),
        Map.of(THREE, loss),
        true,
        Sites.NONE,
        answers);
  }

  @Test
  void aSilentNodeIsPoweredOffForAnUncoveredGuestAfterAWait() {
    Decision first = decide(uncovered(0, ProofScope.LEASE, Map.of()));
    assertThat(first.toSwitchOff()).isEmpty();
    assertThat(first.needsProof(THREE)).as("it is asked meanwhile").isTrue();

    long dueMs = first.askAgainAtMs().orElseThrow();
    Decision due = FencingDuty.decide(first.memory(), uncovered(dueMs, ProofScope.LEASE, Map.of()));

    assertThat(dueMs).isEqualTo(FencingDuty.UNCOVERED_WAIT_MS);
    assertThat(due.toSwitchOff()).containsExactly(THREE);
    assertThat(due.wholeHost()).containsExactly(THREE);
  }

  @Test
  void aNodeThatAnswersOrIsOffIsNotPoweredOffForAnUncoveredGuest() {
    Memory waited = decide(uncovered(0, ProofScope.LEASE, Map.of())).memory();
    long dueMs = FencingDuty.UNCOVERED_WAIT_MS;

    for (SelfFencing answer : SelfFencing.values()) {
      Situation alive = uncovered(dueMs, ProofScope.LEASE, Map.of(THREE, answer));
      Decision spared = FencingDuty.decide(waited, alive);
      Situation gap = uncovered(dueMs + 10_000, ProofScope.LEASE, Map.of());
      assertThat(spared.toSwitchOff()).isEmpty();
      assertThat(FencingDuty.decide(spared.memory(), gap).toSwitchOff()).isEmpty();
    }
    Situation off = uncovered(dueMs, ProofScope.HOST, Map.of());
    assertThat(FencingDuty.decide(waited, off).toSwitchOff()).isEmpty();
  }

  @Test
  void aRememberedPowerOffNoLongerCoversTheWholeHost() {
    Situation lost = at(0, TWO, TWO, true, true, false);
    Map<LockName, String> locks = Map.of(LockName.agent(THREE), "a3");
    Loss proven = new Loss(locks, false, Optional.of(ProofScope.HOST), true, Optional.empty());

    Decision later = FencingDuty.decide(decide(with(lost, THREE, proven)).memory(), lost);

    assertThat(later.provenBefore()).containsEntry(THREE, ProofScope.LEASE);
  }
}
