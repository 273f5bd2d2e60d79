package org.quorate.ha.watchdog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.fencing.lease.Lease;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.fencing.watchdog.Watchdog;
import org.quorate.testing.Patience;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The watchdog is fed exactly as long as all that rely on it hold their leases. */
class WatchdogKeeperTest {
  private static final Lease LEASE = Lease.compatible(10_000);
  private static final WatchdogSettings TERMS =
      new WatchdogSettings("/dev/watchdog", 10, LEASE, false);
  private static final WatchdogSettings GUESTS_FIRST =
      new WatchdogSettings("/dev/watchdog", 10, LEASE, true);
  private static final WatchdogSettings FAST =
      new WatchdogSettings("/dev/watchdog", 10, Lease.fast(12_000, 10_000, 1_125, true), true);
  private static final Duration LIMIT = Patience.LIMIT;

  @TempDir Path directory;
  private final AtomicLong nowMs = new AtomicLong(1_000_000);
  private final AtomicInteger fed = new AtomicInteger();
  private volatile boolean armed;
  private volatile boolean open;
  private volatile OptionalLong killAt = OptionalLong.empty();
  private volatile boolean stoppable = true;
  private volatile boolean absent;
  private WatchdogKeeper keeper;

  private WatchdogKeeper keeper() {
    Watchdog device =
        new Watchdog() {
          @Override
          public String driver() {
            return "played";
          }

          @Override
          public long grantMs() {
            return 10_000;
          }

          @Override
          public void open() throws IOException {
            if (absent) {
              throw new IOException("there is no watchdog");
            }
            assertThat(open || killerIsSet()).as("before the first feed").isTrue();
            armed = true;
            open = true;
            fed.incrementAndGet();
          }

          @Override
          public void letGo() {
            open = false;
          }

          @Override
          public void feed() {
            fed.incrementAndGet();
          }

          @Override
          public boolean close() {
            armed = !stoppable;
            open = !stoppable;
            return stoppable;
          }
        };
    WatchdogKeeper made =
        new WatchdogKeeper((name, s) -> device, directory.resolve("ha-watchdog"), nowMs::get);
    made.killedBy(at -> killAt = at);
    return made;
  }

  /**
   * Whether the kill timer is set if the lease requires it; a device without holders is opened only
   * to close it.
   */
  private boolean killerIsSet() {
    boolean counts = keeper.terms().filter(terms -> terms.lease().killMs().isPresent()).isPresent();
    return !counts || killAt.isPresent() || keeper.state().holders().isEmpty();
  }

  @BeforeEach
  void aKeeper() {
    keeper = keeper();
  }

  @AfterEach
  void stop() {
    keeper.close();
  }

  private void renew(Holder holder) throws IOException {
    keeper.renewed(holder, nowMs.get());
  }

  @Test
  void itIsArmedByTheFirstAndDisarmedByTheLast() throws IOException {
    keeper.start();
    assertThat(keeper.state().text()).isEqualTo("not in use");
    keeper.adopt(TERMS);
    assertThat(keeper.state().text()).isEqualTo("standby, played");
    renew(Holder.LRM);
    renew(Holder.CRM);
    assertThat(armed).isTrue();
    assertThat(keeper.state().text()).isEqualTo("armed by CRM and LRM, 60 s left, played");
    keeper.release(Holder.CRM);
    assertThat(armed).isTrue();
    keeper.release(Holder.LRM);
    assertThat(armed).isFalse();
  }

  @Test
  void nobodyReliesOnALeaseTheOthersDoNotKnow() {
    assertThatThrownBy(() -> renew(Holder.LRM))
        .hasMessageContaining("not been published to the other nodes");
    assertThat(armed).isFalse();
  }

  @Test
  void withoutAWatchdogNobodyIsActive() {
    absent = true;
    keeper.adopt(TERMS);
    assertThatThrownBy(() -> renew(Holder.LRM)).hasMessage("there is no watchdog");
    assertThat(keeper.armedBy(Holder.LRM)).isFalse();
    assertThat(keeper.mayStart()).isFalse();
  }

  @Test
  void anOldLeaseEndsTheFeedingForGood() throws IOException {
    keeper.adopt(TERMS);
    keeper.start();
    renew(Holder.LRM);
    int before = fed.get();
    await().atMost(LIMIT).until(() -> fed.get() > before);
    nowMs.addAndGet(LEASE.feedMs());
    assertThatThrownBy(() -> renew(Holder.LRM)).hasMessageContaining("will be reset");
    keeper.release(Holder.LRM);
    assertThat(armed).isTrue();
    assertThat(keeper.state().text()).startsWith("no longer fed");
  }

  @Test
  void whatCountsIsWhenTheRefreshBeganNotWhenItWasTold() throws IOException {
    keeper.adopt(TERMS);
    long began = nowMs.get();
    nowMs.addAndGet(40_000);
    keeper.renewed(Holder.LRM, began);
    assertThat(keeper.state().leftMs()).hasValue(20_000);
    assertThat(keeper.mayStart()).as("a start that would come late").isFalse();
    renew(Holder.LRM);
    assertThat(keeper.mayStart()).isTrue();
  }

  @Test
  void guestsThatAreProvenGoneSaveTheHost() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    keeper.adopt(GUESTS_FIRST);
    keeper.stopGuestsBy(() -> asked.incrementAndGet() > 2);
    keeper.start();
    renew(Holder.LRM);
    nowMs.addAndGet(LEASE.stopGuestsMs());
    await().atMost(LIMIT).until(() -> !armed);
    assertThat(asked).hasValue(3);
    nowMs.addAndGet(1_000_000);
    renew(Holder.LRM);
    assertThat(armed).as("the links are back").isTrue();
  }

  @Test
  void aGuestThatCannotBeProvenGoneLeavesItToTheWatchdog() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    keeper.adopt(GUESTS_FIRST);
    keeper.stopGuestsBy(() -> {
      asked.incrementAndGet();
      return false;
    });
    keeper.start();
    renew(Holder.LRM);
    nowMs.addAndGet(LEASE.stopGuestsMs());
    await().atMost(LIMIT).until(() -> asked.get() > 2);
    nowMs.addAndGet(Lease.PROOF_MS + 5_000);
    await().atMost(LIMIT).until(() -> keeper.state().over());
    assertThat(armed).isTrue();
  }

  @Test
  void guestsThatAreProvenGoneAfterFeedingEndedSaveTheHostToo() throws IOException {
    AtomicBoolean hang = new AtomicBoolean(true);
    keeper.adopt(FAST);
    keeper.stopGuestsBy(() -> !hang.get());
    keeper.start();
    renew(Holder.LRM);
    nowMs.addAndGet(FAST.lease().feedMs());
    await().atMost(LIMIT).until(() -> !open);
    assertThat(armed).as("nobody feeds it, and the end of this process does not either").isTrue();
    assertThat(killAt).as("so it may live").isEmpty();
    assertThat(keeper.state().over()).isTrue();
    hang.set(false);
    await().atMost(LIMIT).until(() -> !armed);
    renew(Holder.LRM);
    assertThat(armed).as("the links are back").isTrue();
  }

  @Test
  void aManagerWhoseLeaseIsOverHasTheHostResetUntilItLetsGo() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    keeper.adopt(FAST);
    keeper.stopGuestsBy(() -> asked.incrementAndGet() > 0);
    renew(Holder.CRM);
    renew(Holder.LRM);
    nowMs.addAndGet(FAST.lease().feedMs());
    keeper.start();
    await().atMost(LIMIT).until(() -> asked.get() > 2);
    assertThat(armed).isTrue();
    keeper.release(Holder.CRM);
    await().atMost(LIMIT).until(() -> !armed);
  }

  @Test
  void theKernelIsToldWhenThisProcessHasToEnd() throws IOException {
    keeper.adopt(FAST);
    long began = nowMs.get();
    renew(Holder.LRM);
    long age = FAST.lease().killMs().orElseThrow();
    assertThat(killAt).hasValue(began + age);
    nowMs.addAndGet(3_000);
    renew(Holder.LRM);
    assertThat(killAt).hasValue(began + 3_000 + age);
    keeper.adopt(TERMS);
    assertThat(killAt).as("a lease that does not count on it").isEmpty();
    keeper.adopt(FAST);
    assertThat(killAt).hasValue(began + 3_000 + age);
    keeper.release(Holder.LRM);
    assertThat(killAt).isEmpty();
  }

  @Test
  void aShortLeaseWaitsForAYoungRefreshAndAsksForIt() throws IOException {
    keeper.adopt(TERMS);
    renew(Holder.LRM);
    nowMs.addAndGet(10_000);
    assertThat(keeper.isReadyFor(FAST.lease())).isFalse();
    assertThat(keeper.renewMs()).isEqualTo(FAST.lease().renewMs());
    renew(Holder.LRM);
    assertThat(keeper.isReadyFor(FAST.lease())).isTrue();
    assertThat(keeper.renewMs()).isEqualTo(LEASE.renewMs());
  }

  @Test
  void aRefreshBetweenTheRoundsArmsNothing() throws IOException {
    keeper.adopt(FAST);
    keeper.refreshed(Holder.LRM, OptionalLong.of(nowMs.get()));
    assertThat(armed).isFalse();
    renew(Holder.LRM);
    keeper.refreshed(Holder.LRM, OptionalLong.of(nowMs.addAndGet(3_000)));
    assertThat(keeper.state().leftMs()).hasValue(FAST.lease().feedMs());
  }

  @Test
  void aLeaseThatIsRefreshedWhileGuestsAreStoppedIsNotClosed() throws IOException {
    AtomicBoolean back = new AtomicBoolean();
    keeper.adopt(GUESTS_FIRST);
    keeper.stopGuestsBy(() -> {
      try {
        renew(Holder.LRM);
      } catch (IOException impossible) {
        throw new IllegalStateException(impossible);
      }
      back.set(true);
      return true;
    });
    keeper.start();
    renew(Holder.LRM);
    nowMs.addAndGet(LEASE.stopGuestsMs());
    await().atMost(LIMIT).untilTrue(back);
    int before = fed.get();
    await().atMost(LIMIT).until(() -> fed.get() > before);
    assertThat(armed).isTrue();
    assertThat(keeper.armedBy(Holder.LRM)).isTrue();
  }

  @Test
  void aDriverThatCannotBeStoppedIsFedOn() throws IOException {
    stoppable = false;
    keeper.adopt(TERMS);
    keeper.start();
    renew(Holder.LRM);
    keeper.release(Holder.LRM);
    nowMs.addAndGet(LEASE.feedMs() * 10);
    int before = fed.get();
    await().atMost(LIMIT).until(() -> fed.get() > before);
    assertThat(keeper.state().over()).isFalse();
  }

  @Test
  void aKilledDaemonsTimeIsTakenOverButNotProlonged() throws IOException {
    keeper.adopt(TERMS);
    renew(Holder.LRM);
    renew(Holder.CRM);
    keeper.close();
    nowMs.addAndGet(LEASE.feedMs() - 1);
    int before = fed.get();
    keeper = keeper();
    keeper.start();
    assertThat(fed.get()).isGreaterThan(before);
    assertThat(keeper.terms()).contains(TERMS);
    assertThat(keeper.armedBy(Holder.LRM)).isTrue();
    assertThat(keeper.armedBy(Holder.CRM)).isFalse();
    nowMs.addAndGet(2);
    assertThatThrownBy(() -> renew(Holder.LRM)).isInstanceOf(IOException.class);
  }

  @Test
  void anotherDriverIsUsedWhenNobodyReliesOnTheOldOne() throws IOException {
    WatchdogSettings other = new WatchdogSettings("/dev/watchdog1", 10, LEASE, false);
    keeper.adopt(TERMS);
    renew(Holder.LRM);
    keeper.adopt(other);
    assertThat(keeper.terms()).contains(TERMS);
    keeper.release(Holder.LRM);
    keeper.adopt(other);
    assertThat(keeper.terms()).contains(other);
  }

  @Test
  void anUnreadableRecordArmsNothing() throws IOException {
    Files.writeString(directory.resolve("ha-watchdog"), "LRM x\nNOBODY 7\nTERMS a\n\n");
    keeper.start();
    assertThat(armed).isFalse();
  }

  @Property(tries = 300)
  void anyRecordIsReadOrLeftOut(@ForAll String text, @ForAll long ms) {
    assertThat(WatchdogRecord.parse(text).beganMs().size()).isLessThanOrEqualTo(2);
    WatchdogRecord.parse("TERMS " + text + " " + ms + "\nLRM " + text);
  }

  @Test
  void whatIsWrittenIsReadAgain() {
    WatchdogRecord record =
        new WatchdogRecord(
            java.util.Optional.of(GUESTS_FIRST), java.util.Map.of(Holder.LRM, 1_000_000L));
    assertThat(WatchdogRecord.parse(record.text())).isEqualTo(record);
  }

  @Test
  void aNodeThatHasConfirmedItsHoldAcceptsNoEarlierRefresh() throws IOException {
    AtomicBoolean held = new AtomicBoolean();
    keeper.adopt(FAST);
    keeper.stopGuestsBy(held::get);
    assertThat(keeper.answer())
        .as("frozen guests may run without a lease")
        .isEqualTo(SelfFencing.NONE);
    renew(Holder.LRM);
    OptionalLong first = keeper.lease();
    long delayed = nowMs.addAndGet(FAST.lease().stopGuestsMs());
    keeper.start();
    assertThat(keeper.lease()).isEmpty();
    assertThat(keeper.answer()).isEqualTo(SelfFencing.PENDING);
    held.set(true);
    await().atMost(LIMIT).until(() -> keeper.answer() == SelfFencing.DONE);

    nowMs.incrementAndGet();
    assertThatThrownBy(() -> keeper.renewed(Holder.LRM, delayed))
        .hasMessageContaining("not renewed in time");
    renew(Holder.LRM);
    assertThat(keeper.lease()).isPresent().isNotEqualTo(first);
    keeper.release(Holder.LRM);
    assertThat(keeper.answer()).isEqualTo(SelfFencing.NONE);
  }

  @Test
  void aHostThatOutlivesItsWatchdogPromisesNothing() throws IOException {
    keeper.adopt(FAST);
    keeper.stopGuestsBy(() -> false);
    renew(Holder.LRM);
    nowMs.addAndGet(FAST.lease().feedMs() + FAST.lease().grantMs());
    assertThat(keeper.answer()).isEqualTo(SelfFencing.NONE);
  }

  @Test
  void aProofFromTheEndOfAnEarlierLeaseDoesNotCloseTheWatchdog() throws IOException {
    AtomicInteger asked = new AtomicInteger();
    keeper.adopt(GUESTS_FIRST);
    keeper.stopGuestsBy(() -> {
      if (asked.incrementAndGet() > 1) {
        return false;
      }
      try {
        renew(Holder.LRM); // the guests resume while this thread is paused
      } catch (IOException impossible) {
        throw new IllegalStateException(impossible);
      }
      nowMs.addAndGet(LEASE.stopGuestsMs());
      return true;
    });
    renew(Holder.LRM);
    nowMs.addAndGet(LEASE.stopGuestsMs());
    keeper.start();
    await().atMost(LIMIT).until(() -> asked.get() > 1 || !armed);
    assertThat(armed).isTrue();
  }

  @Test
  void nothingCancelsARequestedReset() throws IOException {
    keeper.adopt(FAST);
    keeper.stopGuestsBy(() -> true);
    keeper.resetHost();
    assertThatThrownBy(() -> renew(Holder.LRM)).hasMessageEndingWith("will be reset");
    keeper.release(Holder.LRM);
    assertThat(armed).isTrue();
    assertThat(open).isFalse();
  }
}
