package org.quorate.ha.hold.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.hold.DiskEvidence;
import org.quorate.containment.hold.GuestHold;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.StorageBarrier;
import org.quorate.containment.hold.WriteRoute;
import org.quorate.ha.hold.HoldDeadlines;
import org.quorate.ha.hold.HoldWait;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.tree.remote.StartPermit;

/** The order of a hold's steps, with a guest and a barrier that exist only in memory. */
class GuestHoldsTest {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final OwnerStamp STAMP = new OwnerStamp(10, 12, true, 5);
  private static final OwnerStamp MOVED_BACK = new OwnerStamp(10, 30, false, 5);
  private static final HoldDeadlines DEADLINES = new HoldDeadlines(3_000, 4_000, 7_000);

  @TempDir Path run;
  private final AtomicLong nowMs = new AtomicLong();
  private final Host host = new Host();
  private HoldRecords records;
  private GuestHolds holds;
  private StartPermit.Status claim = StartPermit.Status.GRANTED;
  private Optional<ServiceState> state = Optional.empty();

  private static final class Host implements GuestHold, StorageBarrier {
    volatile boolean runs = true;
    volatile boolean suspended;
    volatile boolean blocked;
    volatile boolean continued;
    volatile boolean networked = true;
    volatile boolean barrierLost;
    volatile DiskEvidence evidence = DiskEvidence.UNCHANGED;
    volatile CountDownLatch storage = new CountDownLatch(0);
    volatile CountDownLatch reads = new CountDownLatch(0);
    volatile boolean unlocked = true;
    volatile boolean resumes = true;
    volatile long bytesPerLook;
    final AtomicLong acknowledged = new AtomicLong();
    final AtomicInteger looks = new AtomicInteger();
    final AtomicInteger drains = new AtomicInteger();

    @Override
    public boolean runs(VmId vmid) {
      return runs;
    }

    @Override
    public void suspend(VmId vmid, Duration limit) throws IOException {
      if (continued) {
        throw new IOException("continued");
      }
      suspended = true;
    }

    @Override
    public void drain(VmId vmid) throws InterruptedException {
      CountDownLatch now = storage;
      drains.incrementAndGet();
      now.await();
    }

    @Override
    public Set<WriteRoute> routes(VmId vmid) {
      return Set.of(new WriteRoute.FileSystem("0:50"));
    }

    @Override
    public DiskEvidence disks(VmId vmid) throws InterruptedException {
      reads.await();
      return evidence;
    }

    @Override
    public boolean leavesDisksFree(VmId vmid) {
      return unlocked;
    }

    @Override
    public long acknowledgedBytes(Set<WriteRoute> routes) {
      looks.incrementAndGet();
      return acknowledged.addAndGet(bytesPerLook);
    }

    @Override
    public void release(VmId vmid) {
      suspended = false;
    }

    @Override
    public void finish(VmId vmid) throws IOException {
      if (!resumes) {
        throw new IOException("QMP does not answer");
      }
    }

    @Override
    public void block(ServiceId guest, Set<WriteRoute> routes) throws IOException {
      if (!networked) {
        throw new IOException("Fibre Channel");
      }
      blocked = true;
    }

    @Override
    public void unblock(ServiceId guest) {
      blocked = false;
    }

    @Override
    public boolean blocks(ServiceId guest) {
      return blocked;
    }

    @Override
    public void verify() throws IOException {
      if (barrierLost) {
        throw new IOException("nft failed");
      }
    }

    boolean kill(Set<ServiceId> guests) {
      runs &= guests.isEmpty();
      return storage.getCount() == 0 && reads.getCount() == 0;
    }
  }

  @BeforeEach
  void aStampedGuest() throws IOException {
    records = HoldRecords.below(run);
    startDaemon();
    holds.stamp(Map.of(VM, STAMP), () -> true);
  }

  private void startDaemon() {
    holds =
        new GuestHolds(
            records,
            new OwnerStamps(run.resolve("stamps")),
            Map.of(GuestType.VM, host),
            host,
            host::kill,
            nowMs::get);
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(5)).until(condition);
  }

  private GuestHolds.Progress hold(long overdueMs) {
    return holds.hold(Set.of(VM), DEADLINES, overdueMs);
  }

  private void holdDrained() {
    until(() -> hold(0).proven().contains(VM));
  }

  private void holdBlocked() {
    host.storage = new CountDownLatch(1);
    until(() -> !hold(DEADLINES.blockMs() - 1).complete() && host.drains.get() > 0);
    assertThat(host.blocked).isFalse();
    until(() -> hold(DEADLINES.blockMs()).proven().contains(VM));
  }

  private void round(OwnerStamp now, boolean fresh) throws Exception {
    holds.decide(
        VM,
        new ResumeRule.Facts(true, true, holds.stampOf(VM), Optional.of(now), state, claim),
        1,
        () -> fresh);
    var unused = holds.maintain(() -> fresh);
  }

  private HoldRecords.Ended end(OwnerStamp now) throws IOException {
    until(() -> {
      round(now, true);
      return holds.isEmpty();
    });
    assertThat(records.isHeld(VM)).isFalse();
    return records.ended().getFirst();
  }

  @Test
  void aRestartedDaemonResumesTheGuest() throws Exception {
    holdDrained();
    startDaemon();
    assertThat(holds.guests()).containsExactly(VM);
    assertThat(end(STAMP).resumed()).isTrue();
    assertThat(host.suspended).isFalse();
    assertThat(host.runs).isTrue();
  }

  @Test
  void aNewStampDoesNotReplaceThatOfAHeldGuest() throws Exception {
    holds.stamp(Map.of(VM, MOVED_BACK), () -> false);
    holdDrained();
    holds.stamp(Map.of(VM, MOVED_BACK), () -> true);
    startDaemon();
    assertThat(end(MOVED_BACK).reason()).contains("was moved");
    assertThat(host.suspended).as("it was never continued").isTrue();
    assertThat(host.runs).isFalse();
  }

  @Test
  void aGuestWhoseDisksHaveChangedIsKilled() throws Exception {
    holdDrained();
    host.evidence = DiskEvidence.CHANGED;
    startDaemon();
    assertThat(end(STAMP).reason()).contains("its disks");
    assertThat(host.suspended).isTrue();
  }

  @Test
  void queuedWritesAreSentOnlyUnderAFreshLease() throws Exception {
    holdBlocked();
    round(STAMP, false);
    assertThat(host.blocked && host.suspended).isTrue();
    until(() -> {
      round(STAMP, true);
      return !host.blocked;
    });
    host.storage.countDown();
    assertThat(end(STAMP).resumed()).isTrue();
  }

  @Test
  void aGuestThatAnotherClusterHasTakenOverEndsWithoutAResetOfItsHost() throws Exception {
    holdBlocked();
    claim = StartPermit.Status.UNDECIDED;
    round(STAMP, true);
    assertThat(host.runs && host.blocked).isTrue();

    claim = StartPermit.Status.AWAY;
    round(STAMP, true);
    assertThat(host.runs).isFalse();

    until(() -> {
      round(STAMP, true);
      return !host.blocked;
    });
    nowMs.addAndGet(GuestHolds.DISCARD_MAX_MS);
    assertThat(holds.verify()).isEmpty();
    host.storage.countDown();
    assertThat(end(STAMP).reason()).contains("another cluster");
    assertThat(host.suspended).as("it was never continued").isTrue();
  }

  @Test
  void aDrainThatCompletesLateRemovesTheBarrier() {
    holdBlocked();
    host.storage.countDown();
    until(() -> holds.maintain(() -> false).isEmpty() && !host.blocked);
    assertThat(hold(0).proven()).containsExactly(VM);
    assertThat(host.suspended).isTrue();
  }

  @Test
  void anIncompleteBarrierDoesNotKeepAKilledGuestFromEnding() {
    host.storage = new CountDownLatch(1);
    host.blocked = true;
    assertThat(hold(DEADLINES.killMs()).toKill()).containsExactly(VM);
    until(() -> holds.maintain(() -> false).isEmpty() && !host.blocked);
  }

  @Test
  void aDrainFromBeforeTheReleaseProvesNothing() {
    holdBlocked();
    until(() -> {
      round(STAMP, true);
      return !host.suspended;
    });
    until(() -> !hold(0).complete() && host.suspended);
    CountDownLatch first = host.storage;
    host.storage = new CountDownLatch(1);
    first.countDown();
    until(() -> hold(0).complete() || host.drains.get() == 2);
    assertThat(hold(0).proven()).isEmpty();
  }

  @Test
  void theHostIsResetIfADiscardedGuestHasQueuedWrites() throws Exception {
    holdBlocked();
    round(MOVED_BACK, true);
    assertThat(holds.verify()).isEmpty();
    nowMs.addAndGet(GuestHolds.DISCARD_MAX_MS);
    round(STAMP, true);
    assertThat(host.blocked).isTrue();
    assertThat(holds.verify().orElseThrow()).contains("still queued");
  }

  @Test
  void theHostIsResetIfTheBarrierIsLost() throws Exception {
    holdBlocked();
    host.barrierLost = true;
    startDaemon();
    assertThat(verifyRepeatedly().orElseThrow()).contains("no longer blocked");
  }

  private Optional<String> verifyRepeatedly() throws InterruptedException {
    for (int failure = 1; failure < GuestHolds.BARRIER_FAILURES_MAX; failure++) {
      assertThat(holds.verify()).isEmpty();
      nowMs.addAndGet(1_000);
    }
    return holds.verify();
  }

  @Test
  void aFailingBarrierThatNoGuestReliesOnResetsNothing() throws Exception {
    holdDrained();
    host.barrierLost = true;
    assertThat(verifyRepeatedly()).isEmpty();
  }

  @Test
  void aGuestThatWasContinuedLosesItsProof() throws Exception {
    holdDrained();
    host.continued = true;
    assertThat(holds.verify()).isEmpty();
    assertThat(hold(0).toKill()).containsExactly(VM);
    nowMs.addAndGet(GuestHolds.DISCARD_MAX_MS);
    assertThat(holds.verify()).isPresent();
  }

  @Test
  void aGuestThatIsKilledDuringItsVerificationKeepsItsProof() throws Exception {
    holdDrained();
    host.continued = true;
    host.runs = false;
    assertThat(holds.verify()).isEmpty();
    assertThat(holds.hasQueuedWrites()).isFalse();
  }

  @Test
  void aGuestThatNeitherDrainsNorCanBeBlockedIsKilledInTime() {
    host.storage = new CountDownLatch(1);
    host.networked = false;
    until(() -> !hold(DEADLINES.killMs() - 1).complete() && host.drains.get() > 0);
    assertThat(hold(DEADLINES.killMs()).toKill()).containsExactly(VM);
  }

  @Test
  void aGuestWithoutAStampIsKilledAtOnce() throws Exception {
    holds.stamp(Map.of(), () -> true);
    assertThat(hold(0).toKill()).containsExactly(VM);
    assertThat(records.all()).isEmpty();
  }

  @Test
  void theRecordOfAnEndedGuestLastsUntilTheNextLease() throws Exception {
    holdDrained();
    host.runs = false;
    assertThat(holds.maintain(() -> false)).isEmpty();
    assertThat(end(STAMP).reason()).isEqualTo("it ended while it was held");
  }

  @Test
  void aShutdownKillsTheGuestAndKeepsItsBarrier() {
    holdBlocked();
    holds.shutDown();
    assertThat(host.runs).isFalse();
    assertThat(holds.hasQueuedWrites()).isTrue();
    assertThat(holds.guests()).isEmpty();
  }

  @Test
  void theFirstHoldWakesItsMaintenance() {
    List<Boolean> emptyWhenWoken = new CopyOnWriteArrayList<>();
    holds.onHold(() -> emptyWhenWoken.add(holds.isEmpty()));
    holdDrained();
    assertThat(emptyWhenWoken).containsExactly(false);
  }

  private Optional<HoldObstacle> obstacle() throws IOException {
    return records.of(VM).orElseThrow().obstacle();
  }

  /** Rounds under one lease, up to the deadline of a wait. */
  private void outlastTheDeadline(OwnerStamp now) throws Exception {
    round(now, true);
    nowMs.addAndGet(HoldWait.TAKEOVER_MS - 1);
    round(now, true);
    assertThat(holds.guests()).containsExactly(VM);
    assertThat(holds.abandon(VM)).isFalse();
    nowMs.incrementAndGet();
    round(now, true);
  }

  private void loseTheStorageAfterTheDrain() throws Exception {
    holdDrained();
    host.reads = new CountDownLatch(1);
    outlastTheDeadline(STAMP);
  }

  @Test
  void theLrmTakesOverAGuestWhoseDisksDoNotRespondAndItStillResumes() throws Exception {
    loseTheStorageAfterTheDrain();
    assertThat(holds.guests()).isEmpty();
    assertThat(obstacle()).contains(HoldObstacle.STORAGE);
    assertThat(holds.disturbances().precede(1)).as("its wait outdates no reading").isTrue();

    host.reads.countDown();
    assertThat(end(STAMP).resumed()).isTrue();
    assertThat(holds.disturbances().precede(nowMs.get())).as("its resume does").isFalse();
  }

  @Test
  void anOverdueGuestNeedsTheLrmsLockAgainWhenTheLeaseEnds() throws Exception {
    loseTheStorageAfterTheDrain();
    holdDrained();
    var unused = holds.maintain(() -> false);
    assertThat(holds.guests()).containsExactly(VM);
    assertThat(obstacle()).isEmpty();
  }

  @Test
  void aDrainedGuestIsAbandonedWithoutItsStorageAndNeverResumes() throws Exception {
    loseTheStorageAfterTheDrain();
    assertThat(holds.abandon(VM)).isTrue();
    assertThat(host.runs).isFalse();

    host.runs = true; // as if the daemon had died before the kill
    startDaemon();
    assertThat(holds.isAbandoned(VM)).isTrue();
    assertThat(holds.guests()).isEmpty();
    assertThat(hold(0).proven()).containsExactly(VM);
    host.reads.countDown();
    assertThat(end(STAMP).reason()).contains("could not resume");
    assertThat(host.suspended).as("it was never continued").isTrue();
  }

  @Test
  void aGuestThatKeepsItsImageLocksOrWasContinuedIsNotAbandoned() throws Exception {
    loseTheStorageAfterTheDrain();
    host.unlocked = false;
    assertThat(holds.abandon(VM)).isFalse();
    assertThat(host.runs).isTrue();

    host.unlocked = true;
    host.continued = true;
    assertThat(holds.abandon(VM)).isFalse();
  }

  @Test
  void aDrainedGuestThatAnAdministratorKillsKeepsItsProof() throws Exception {
    loseTheStorageAfterTheDrain();
    host.runs = false;
    round(STAMP, true);
    round(STAMP, true);
    assertThat(obstacle()).contains(HoldObstacle.END);
    assertThat(holds.abandon(VM)).isTrue();
  }

  @Test
  void aGuestWithQueuedWritesIsTakenOverButNotAbandoned() throws Exception {
    holdBlocked();
    assertThat(holds.disturbances().barrierMs()).isEqualTo(nowMs.get());
    until(() -> {
      round(STAMP, true);
      return !host.blocked;
    });
    outlastTheDeadline(STAMP);
    assertThat(holds.guests()).isEmpty();
    assertThat(obstacle()).contains(HoldObstacle.STORAGE);
    assertThat(holds.abandon(VM)).isFalse();
    assertThat(holds.disturbances().barrierMs()).isZero();
  }

  @Test
  void aResumeThatKeepsFailingIsNamed() throws Exception {
    holdDrained();
    host.resumes = false;
    outlastTheDeadline(STAMP);
    until(() -> {
      round(STAMP, true);
      return obstacle().equals(Optional.of(HoldObstacle.FAILURE));
    });
    assertThat(holds.guests()).isEmpty();
  }

  @Test
  void anUndecidedClaimIsNamed() throws Exception {
    holdDrained();
    claim = StartPermit.Status.UNDECIDED;
    outlastTheDeadline(STAMP);
    assertThat(obstacle()).contains(HoldObstacle.CLAIM);
    assertThat(holds.guests()).isEmpty();
  }

  @Test
  void aRecoveryStaysWithTheMaster() throws Exception {
    holdDrained();
    state = Optional.of(ServiceState.RECOVERY);
    outlastTheDeadline(STAMP);
    assertThat(obstacle()).contains(HoldObstacle.RECOVERY);
    assertThat(holds.guests()).containsExactly(VM);
  }

  @Test
  void aDiscardedGuestWhoseEndIsNotProvenIsTakenOver() throws Exception {
    holdDrained();
    host.reads = new CountDownLatch(1);
    outlastTheDeadline(MOVED_BACK);
    assertThat(obstacle()).contains(HoldObstacle.END);
    assertThat(holds.abandon(VM)).isTrue();
  }

  /** Returns after the storage was found to take writes at this time. */
  private void drainSlowlyAt(long overdueMs) {
    int before = host.looks.get();
    until(() -> !hold(overdueMs).complete() && host.looks.get() > before);
    until(() ->
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().equals("hold " + VM))
            .allMatch(thread -> thread.getState() == Thread.State.WAITING));
  }

  private void drainSlowlyUntil(long overdueMs) {
    host.storage = new CountDownLatch(1);
    host.bytesPerLook = DrainProgress.BYTES_MIN;
    for (long atMs = DEADLINES.measureMs(); atMs <= overdueMs; atMs += 500) {
      drainSlowlyAt(atMs);
      assertThat(host.blocked).as("blocked at %d ms", atMs).isFalse();
    }
  }

  @Test
  void aDrainThatMakesProgressNeedsNoBarrier() {
    drainSlowlyUntil(6_500);
    host.storage.countDown();
    until(() -> hold(DEADLINES.killMs() - 1).proven().contains(VM));
    assertThat(host.blocked).isFalse();
  }

  @Test
  void aDrainThatIsTooSlowIsBlockedInsteadOfKilled() {
    drainSlowlyUntil(6_500);
    until(() -> hold(DEADLINES.killMs()).proven().contains(VM));
    assertThat(host.blocked).isTrue();
  }

  @Test
  void aDrainThatStopsMakingProgressIsBlocked() {
    drainSlowlyUntil(4_000);
    until(() -> hold(5_500).proven().contains(VM));
  }

  @Test
  void aSlowGuestThatCannotBeBlockedIsStillKilledBeforeTheWatchdogFires() {
    drainSlowlyUntil(6_500);
    host.networked = false;
    assertThat(hold(8_499).toKill()).isEmpty();
    assertThat(hold(8_500).toKill()).containsExactly(VM);
  }
}
