package org.quorate.fencing.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.fencing.ledger.AgentOutcome.OFF;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.ledger.ProofScope.Guard;
import org.quorate.model.ServiceId;

/** Each kind of evidence covers its own guests, and a ledger widens its proof when it has to. */
class ProofScopeTest {
  private static final ServiceId ON_CEPH = ServiceId.parse("vm:100");
  private static final ServiceId ON_NFS = ServiceId.parse("vm:101");
  private static final FenceDevice BMC = new FenceDevice("bmc", 1);
  private static final FenceDevice CEPH =
      new FenceDevice("ceph", 2, true, true).fencing(Set.of(ON_CEPH));

  private static LedgerInput.View wanting(boolean wholeHost) {
    return new LedgerInput.View(true, false, true, false, LinkReachability.NONE, 0, wholeHost);
  }

  private static World off(World world, String device) {
    return world.answer(device, OFF).answer(device, OFF).after(100).answer(device, OFF);
  }

  private static ProofScope scope(World world) {
    return world.ledger.provenOff().orElseThrow().scope();
  }

  private static World leaseExpired() {
    return new World().lost().give(new LedgerInput.LeaseExpired("", Long.MAX_VALUE));
  }

  @Test
  void aLeaseCoversOnlyTheGuestsUnderIt() {
    ProofScope scope = scope(leaseExpired());

    assertThat(scope.covers(ON_NFS, Guard.LEASED)).isTrue();
    assertThat(scope.covers(ON_NFS, Guard.KNOWN)).isFalse();
    assertThat(scope.covers(ON_NFS, Guard.NONE)).isFalse();
  }

  @Test
  void aStorageCoversOnlyItsGuestsThatTheNodeKnows() {
    ProofScope scope = scope(off(new World().devices(CEPH).lost().after(300), "ceph"));

    assertThat(scope.covers(ON_CEPH, Guard.KNOWN)).isTrue();
    assertThat(scope.covers(ON_CEPH, Guard.NONE)).isFalse();
    assertThat(scope.covers(ON_NFS, Guard.LEASED)).isFalse();
  }

  @Test
  void aPowerOffWidensAnEarlierProofWhichHoldsMeanwhile() {
    World world = leaseExpired().devices(BMC, CEPH).give(wanting(false)).after(60_000);
    assertThat(world.ran()).isEmpty();

    world.give(wanting(true));
    assertThat(scope(world)).isEqualTo(ProofScope.LEASE);

    assertThat(scope(off(world, "bmc")).covers(ON_NFS, Guard.NONE)).isTrue();
    assertThat(world.after(60_000).ran()).isEqualTo("bmc:OFF bmc:STATUS bmc:STATUS");
  }

  @Test
  void thePowerOffIsCancelledWhenNoGuestWaitsAnyMore() {
    World world = leaseExpired().devices(BMC).give(wanting(true)).give(wanting(false));

    assertThat(world.cancelled()).hasSize(1);
    assertThat(world.phase()).isEqualTo("ProvenOff");
    assertThat(scope(world)).isEqualTo(ProofScope.LEASE);
  }

  @Test
  void aStorageIsNotAskedForTheWholeHost() {
    World world = new World().devices(BMC, CEPH).give(wanting(true)).after(0).after(20_000);

    assertThat(world.ran()).isEqualTo("bmc:OFF");
    assertThat(world.ledger.wakeAtMs(World.POLICY)).isGreaterThan(world.nowMs);
  }

  @Test
  void anOperatorWidensAProofAndALeaseNeverNarrowsOne() {
    World world = leaseExpired().give(new LedgerInput.OperatorConfirmed("root@pam"));
    assertThat(scope(world)).isEqualTo(ProofScope.HOST);

    world.give(new LedgerInput.LeaseExpired("", Long.MAX_VALUE));
    assertThat(scope(world)).isEqualTo(ProofScope.HOST);
  }
}
