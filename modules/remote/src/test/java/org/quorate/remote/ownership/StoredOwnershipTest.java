package org.quorate.remote.ownership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.remote.ownership.Site.OTHER;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.remote.ownership.ClaimStatus.State;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.remote.ClaimFiles;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership.Claim;
import org.quorate.tree.remote.GuestOwnership.Outcome;
import org.quorate.tree.remote.RemoteName;

/** Site a owns a guest, of which site b has a replica. Only a has a token for the other. */
class StoredOwnershipTest {
  private static final VmId GUEST = new VmId(100);
  private static final VmId THERE = new VmId(5100);
  private static final GuestIdentity ID = new GuestIdentity("0123456789abcdef");
  private static final VmId MOVING = new VmId(200);
  private static final GuestIdentity MIGRATION = new GuestIdentity("00000000000000aa");
  private static final NodeName MEMBER = new NodeName("node2");
  private static final Duration STEP = Duration.ofSeconds(15);

  private final AtomicLong nowMs = new AtomicLong(1_000_000_000);
  private Site a;
  private Site b;

  @BeforeEach
  void aProtectedGuest(@TempDir Path directory) throws IOException {
    a = new Site(directory.resolve("a"), nowMs);
    b = new Site(directory.resolve("b"), nowMs);
    a.link = Optional.of(b);
    a.guests.add(GUEST);
    b.ownership.expect(ID, THERE, OTHER, a.ownership.own(GUEST, ID, OTHER).generation());
  }

  @AfterEach
  void close() {
    a.tree.close();
    b.tree.close();
  }

  private void pass(Duration time, Site... up) throws Exception {
    for (long left = time.toMillis(); left > 0; left -= STEP.toMillis()) {
      nowMs.addAndGet(STEP.toMillis());
      for (Site site : up) {
        site.reconciler.run();
      }
    }
  }

  private void cutLink() {
    a.link = Optional.empty();
  }

  private void restoreLink() throws Exception {
    a.link = Optional.of(b);
    pass(STEP.multipliedBy(2), a, b);
  }

  @Test
  void aHandoverIsSettledEvenAfterTheTargetHasForgottenIt() throws Exception {
    assertThat(a.obstacle(GUEST)).isEmpty();
    assertThat(b.obstacle(THERE)).contains("belongs to remote 'other'");

    long generation = a.ownership.release(ID).generation();
    assertThat(a.obstacle(GUEST)).contains("was handed over");
    b.ownership.accept(ID, OTHER, generation);
    assertThat(b.obstacle(THERE)).isEmpty();
    b.ownership.forget(ID);

    assertThat(b.ownership.claims()).isEmpty();
    assertThat(a.ownership.settle(ID)).isEqualTo(Outcome.THERE);
    assertThat(a.gate.check(GUEST).orElseThrow().away()).isTrue();
  }

  @Test
  void onlyTheTargetsAnswerReturnsAReleasedGuest() throws Exception {
    long generation = a.ownership.release(ID).generation();
    cutLink();
    assertThat(a.ownership.settle(ID)).isEqualTo(Outcome.UNKNOWN);
    pass(Duration.ofMinutes(6), a, b);
    assertThat(a.status().state()).isEqualTo(State.RELEASED);

    restoreLink();

    assertThat(a.obstacle(GUEST)).isEmpty();
    assertThatThrownBy(() -> b.ownership.accept(ID, OTHER, generation))
        .hasMessageContaining("outdated");
  }

  @Test
  void aDeclineOutlastsTheTargetsClaim() throws Exception {
    a.ownership.release(ID);
    b.ownership.forget(ID);

    assertThat(a.ownership.settle(ID)).isEqualTo(Outcome.HERE);
    assertThatThrownBy(() -> b.ownership.expect(ID, THERE, OTHER, 1))
        .hasMessageContaining("outdated");
    b.ownership.expect(ID, THERE, OTHER, a.ownership.own(GUEST, ID, OTHER).generation());
  }

  @Test
  void aReleaseIsLeftToItsOperationAndThenSettled() throws Exception {
    a.ownership.release(ID);
    pass(Duration.ofMinutes(1), a, b);
    assertThat(a.status().state()).isEqualTo(State.RELEASED);

    pass(Reconciler.RELEASE_LIMIT, a, b);
    assertThat(a.status().state()).isEqualTo(State.OWNER);
  }

  @Test
  void afterABootTheGuestStartsOnceTheRemoteHasConfirmed() throws Exception {
    a.reboot();
    assertThat(a.obstacle(GUEST)).contains("still checking");

    pass(STEP, a);

    assertThat(a.obstacle(GUEST)).isEmpty();
    b.ownership.expect(ID, THERE, OTHER, a.ownership.own(GUEST, ID, OTHER).generation());
  }

  @Test
  void aSiteThatReturnsAfterAFailoverKeepsItsGuestStopped() throws Exception {
    a.running.add(GUEST);
    cutLink();
    pass(Duration.ofMinutes(1), a, b);
    a.reboot();
    pass(Duration.ofMinutes(1), b);
    b.ownership.takeOver(ID);
    pass(Duration.ofMinutes(1), b);

    restoreLink();

    assertThat(a.obstacle(GUEST)).contains("was taken over by remote 'other'");
    assertThat(a.status().bothRan()).isFalse();
    assertThat(b.obstacle(THERE)).isEmpty();
    assertThatThrownBy(() -> a.ownership.own(GUEST, ID, OTHER)).hasMessageContaining("taken over");
  }

  @Test
  void withThePolicyStartTheGuestStartsAfterFiveMinutesWithoutTheRemote() throws Exception {
    a.options.put(UnreachablePolicy.OPTION, UnreachablePolicy.START);
    cutLink();
    a.reboot();
    pass(UnreachablePolicy.DELAY, a);
    assertThat(a.obstacle(GUEST)).contains("quorate remote start-guests other");
    assertThatThrownBy(() -> a.ownership.release(ID)).hasMessageContaining("has not confirmed");

    pass(STEP, a);

    assertThat(a.obstacle(GUEST)).isEmpty();
    assertThat(a.status().state()).isEqualTo(State.UNCONFIRMED);
    assertThat(a.log).singleElement().asString().contains("within 300 s", "[100]");
    restoreLink();
    assertThat(a.status().state()).isEqualTo(State.OWNER);
  }

  @Test
  void aDelayThatWasChosenImpliesThePolicyStart() throws Exception {
    a.options.put(UnreachablePolicy.DELAY_OPTION, "20");
    cutLink();
    a.reboot();
    pass(Duration.ofMinutes(1), a);

    assertThat(a.status().state()).isEqualTo(State.UNCONFIRMED);
  }

  @Test
  void byDefaultOnlyTheOverrideStartsIt() throws Exception {
    cutLink();
    a.reboot();
    pass(Duration.ofMinutes(7), a);
    assertThat(a.status().state()).isEqualTo(State.WAITING);

    assertThat(a.control.startGuests(OTHER)).containsExactly(GUEST);

    assertThat(a.obstacle(GUEST)).isEmpty();
  }

  @Test
  void theRebootOfOneNodeNeedsNoRemote() throws Exception {
    cutLink();
    a.members.put(MEMBER, Optional.empty());
    a.reboot();
    pass(STEP, a);
    a.members.put(MEMBER, Optional.of(true));
    pass(STEP, a);

    assertThat(a.obstacle(GUEST)).isEmpty();
  }

  @Test
  void aMemberThatNeverAnswersIsNoWitness() throws Exception {
    cutLink();
    a.members.put(MEMBER, Optional.empty());
    a.reboot();
    pass(ClusterBoot.ANSWER_LIMIT.plus(STEP), a);

    assertThat(a.status().state()).isEqualTo(State.WAITING);
  }

  @Test
  void onlyALongLossOfQuorumCountsAsABoot() throws Exception {
    cutLink();
    a.quorate = false;
    pass(Duration.ofMinutes(1), a);
    a.quorate = true;
    pass(STEP, a);
    assertThat(a.obstacle(GUEST)).isEmpty();

    a.quorate = false;
    pass(Duration.ofMinutes(3), a);
    a.quorate = true;
    assertThat(a.obstacle(GUEST)).isNotEmpty();
    pass(STEP, a);
    assertThat(a.status().state()).isEqualTo(State.WAITING);
  }

  @Test
  void aRestoredClaimIsNotConfirmed() throws Exception {
    String saved = a.tree.read(ClaimFiles.of(GUEST)).orElseThrow();
    b.ownership.accept(ID, OTHER, a.ownership.release(ID).generation());
    a.ownership.settle(ID);

    a.tree.write(ClaimFiles.of(GUEST), saved);

    assertThat(a.obstacle(GUEST)).contains("waits until remote");
    pass(STEP, a);
    assertThat(a.status().state()).isEqualTo(State.SUPERSEDED);
  }

  @Test
  void anOlderDatabaseCountsAsABoot() throws Exception {
    String claim = a.tree.read(ClaimFiles.of(GUEST)).orElseThrow();
    String confirmations = a.tree.read(ClaimFiles.CONFIRMATIONS).orElseThrow();
    b.ownership.accept(ID, OTHER, a.ownership.release(ID).generation());
    pass(STEP, a);
    cutLink();

    a.tree.write(ClaimFiles.of(GUEST), claim);
    a.tree.write(ClaimFiles.CONFIRMATIONS, confirmations);

    assertThat(a.obstacle(GUEST)).isNotEmpty();
    pass(STEP, a);
    assertThat(a.status().state()).isEqualTo(State.WAITING);
  }

  @Test
  void aGuestThatRunsTwiceIsReportedOnBothSidesUntilThatIsResolved() throws Exception {
    a.running.add(GUEST);
    b.ownership.takeOver(ID);
    pass(STEP.multipliedBy(2), a, b);

    assertThat(a.status().bothRan()).isTrue();
    assertThat(b.status().bothRan()).isTrue();
    assertThatThrownBy(() -> a.ownership.standBy(ID)).hasMessageContaining("still runs");
    assertThatThrownBy(() -> a.control.keepThere(GUEST)).hasMessageContaining("still runs");

    a.running.clear();
    a.control.keepThere(GUEST);
    pass(STEP, a, b);
    assertThat(b.status().bothRan()).isFalse();
    assertThat(a.status().state()).isEqualTo(State.SUPERSEDED);
  }

  @Test
  void aStartAfterTheTakeoverIsReportedAlthoughTheGuestHasStopped() throws Exception {
    cutLink();
    b.ownership.takeOver(ID);
    pass(STEP, a, b);
    a.gate.started(GUEST);

    restoreLink();
    assertThat(b.status().bothRan()).isTrue();

    a.control.keepHere(GUEST);
    pass(STEP, a, b);
    assertThat(a.obstacle(GUEST)).isEmpty();
    assertThat(b.status().state()).isEqualTo(State.SUPERSEDED);
    assertThat(b.status().bothRan()).isFalse();
  }

  @Test
  void anOwnerThatGivesItsCopyUpBesideAStandbyIsToldHowToUndoThat() throws Exception {
    a.control.keepThere(GUEST);
    pass(STEP.multipliedBy(2), a, b);

    assertThat(a.status().state()).isEqualTo(State.OWNERLESS);
    assertThat(a.obstacle(GUEST)).contains("neither this cluster nor", "--keep here");
    assertThat(b.obstacle(THERE)).contains("neither this cluster nor");
    a.control.keepHere(GUEST);
    assertThat(a.obstacle(GUEST)).isEmpty();
  }

  @Test
  void anUnreadableClaimBlocksOnlyItsGuest() throws Exception {
    VmId damaged = new VmId(101);
    a.tree.write(ClaimFiles.of(damaged), "role=owner\n");
    b.tree.write(ClaimFiles.of(THERE), "");

    assertThat(a.obstacle(GUEST)).isEmpty();
    assertThat(a.obstacle(damaged)).contains("unreadable", "quorate remote forget 101");
    a.control.forget(damaged);
    assertThat(a.obstacle(damaged)).isEmpty();

    a.reboot();
    pass(STEP, a);
    assertThat(a.status().state()).as("b cannot tell").isEqualTo(State.WAITING);
  }

  @Test
  void aClaimStaysWhileItKeepsAGuestFromStarting() throws Exception {
    b.ownership.takeOver(ID);
    pass(STEP, a);

    a.ownership.forget(ID);
    assertThat(a.obstacle(GUEST)).contains("taken over");

    a.guests.clear();
    pass(STEP, a);
    assertThat(a.ownership.claims()).isEmpty();
    int calls = a.calls;
    assertThat(a.reconciler.run()).isEqualTo(Reconciler.IDLE);
    assertThat(a.calls).isEqualTo(calls);
  }

  @Test
  void aReplicaKeepsItsClaimAndAFreedIdDoesNot() throws Exception {
    b.tree.directories("remote-replicas");
    b.tree.write("remote-replicas/" + THERE, "");

    a.store.vacate(GUEST);
    b.store.vacate(THERE);

    assertThat(a.ownership.of(GUEST)).isEmpty();
    assertThat(b.control.abandon(OTHER)).isEmpty();
    assertThatThrownBy(() -> b.control.keepHere(THERE)).hasMessageContaining("recovery failover");
    b.ownership.takeOver(ID);
    assertThat(b.control.abandon(OTHER)).containsExactly(THERE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForgottenCopyThatIsReplicatedAgainDoesNotContestTheOwner(boolean contested)
      throws Exception {
    b.ownership.takeOver(ID);
    if (contested) {
      a.tree.write(ClaimFiles.of(GUEST), ID + ",vmid=100,role=owner,generation=3,remote=other\n");
    }
    pass(STEP, a, b);
    assertThat(a.status().state()).isEqualTo(contested ? State.CONTESTED : State.SUPERSEDED);
    a.control.forget(GUEST);
    b.link = Optional.of(a);
    pass(STEP, a, b);

    GuestIdentity next = a.ownership.own(GUEST, ID, OTHER).identity();
    pass(STEP, a, b);

    assertThat(b.obstacle(THERE)).isEmpty();
    assertThat(a.obstacle(GUEST)).isEmpty();
    a.control.forget(GUEST);
    assertThat(a.ownership.own(GUEST, ID, OTHER).identity()).isEqualTo(next).isNotEqualTo(ID);
  }

  @Test
  void anOwnerThatWasForgottenContinuesItsReplica() throws Exception {
    a.control.forget(GUEST);

    assertThat(a.ownership.own(GUEST, ID, OTHER).identity()).isEqualTo(ID);
  }

  /** Leaves the claims of a migration from a to b, which is copying. */
  private void beginMigration() throws IOException {
    a.guests.add(MOVING);
    b.guests.add(MOVING);
    long generation = a.ownership.forMigrations().own(MOVING, MIGRATION, OTHER).generation();
    b.ownership.forMigrations().expect(MIGRATION, MOVING, OTHER, generation);
  }

  @Test
  void replicationGetsAClaimOfItsOwnWhileTheSourceOfAMigrationIsDown() throws Exception {
    beginMigration();

    Claim replicated = a.ownership.own(MOVING, MIGRATION, OTHER);
    a.ownership.forMigrations().forget(MIGRATION);

    assertThat(a.ownership.of(MOVING)).contains(replicated);
    assertThat(a.obstacle(MOVING)).isEmpty();
  }

  @Test
  void nobodyCanDecideForACopyThatItsMigrationHasNotAccepted() throws Exception {
    beginMigration();
    b.guests.add(MOVING);

    assertThat(b.obstacle(MOVING)).contains("may be incomplete");
    assertThatThrownBy(() -> b.control.keepHere(MOVING)).hasMessageContaining("may be incomplete");
    assertThatThrownBy(() -> b.control.forget(MOVING)).hasMessageContaining("may be incomplete");

    b.ownership.accept(MIGRATION, OTHER, a.ownership.release(MIGRATION).generation());
    b.control.keepThere(MOVING);
    b.control.keepHere(MOVING);
  }

  @Test
  void replicationWaitsForAMigrationThatTheTargetHasAccepted() throws Exception {
    beginMigration();
    b.ownership.accept(MIGRATION, OTHER, a.ownership.release(MIGRATION).generation());
    assertThatThrownBy(() -> b.ownership.own(MOVING, MIGRATION, OTHER))
        .hasMessageContaining("has not ended");

    a.control.keepHere(MOVING);
    assertThatThrownBy(() -> a.ownership.own(MOVING, MIGRATION, OTHER))
        .as("b has yet to hear of it")
        .hasMessageContaining("quorate remote forget 200");

    a.control.forget(MOVING);
    assertThat(a.ownership.own(MOVING, MIGRATION, OTHER).identity()).isNotEqualTo(MIGRATION);
  }

  @Test
  void theUnlockedSourceOfAMigrationKeepsItsClaimUntilSomeoneDecidesForIt() throws Exception {
    beginMigration();
    b.ownership.accept(MIGRATION, OTHER, a.ownership.release(MIGRATION).generation());
    assertThat(a.ownership.settle(MIGRATION)).isEqualTo(Outcome.THERE);

    assertThatThrownBy(() -> a.control.forget(MOVING)).hasMessageContaining("--keep here");
    assertThatThrownBy(() -> a.control.abandon(OTHER)).hasMessageContaining("--keep here");
    assertThat(a.obstacle(MOVING)).contains("belongs to remote");

    a.control.keepHere(MOVING);
    assertThat(a.control.abandon(OTHER)).containsExactly(GUEST, MOVING);
  }

  @Test
  void aThirdClusterLearnsAndChangesNothing() throws Exception {
    RemoteName third = new RemoteName("third");

    assertThat(b.exchange.answer(third, ID + ",role=owner,generation=9").claims()).isEmpty();
    assertThatThrownBy(() -> b.ownership.accept(ID, third, 9)).hasMessageContaining("only one");
    assertThatThrownBy(() -> b.ownership.expect(ID, THERE, third, 9))
        .hasMessageContaining("only one");
    assertThat(b.status().generation()).isEqualTo(1);
  }

  @Test
  void noGuestIsSharedBesideANodeWithoutTheGate() {
    a.old.add(MEMBER);

    assertThatThrownBy(
            () -> a.ownership.own(new VmId(101), new GuestIdentity("f".repeat(16)), OTHER))
        .hasMessageContaining("node2 would start it");
  }

  @Property
  void anyTextIsReadOrRefused(@ForAll String text) {
    for (String line : new String[] {text, ID + ",role=owner,generation=1," + text}) {
      try {
        var read = ClaimText.statements(line);
        assertThat(ClaimText.statements(ClaimText.statements(read))).isEqualTo(read);
        StoredClaim claim = ClaimText.claim(line + ",vmid=100,remote=other");
        assertThat(ClaimText.claim(ClaimText.claim(claim))).isEqualTo(claim);
      } catch (InvalidInput refused) {
        assertThat(refused).hasMessageMatching("(?s).+");
      }
    }
  }
}
