package org.quorate.fencing.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.WatchdogUse.Duty;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** No node takes over from another before that one has certainly stopped acting. */
class LeaseTest {
  private static final long DEVICE_MS = 10_000;
  private static final List<Lease> LEASES =
      List.of(
          Lease.compatible(DEVICE_MS),
          Lease.behindMultiplexer(),
          Lease.fast(12_000, DEVICE_MS, 1_125, true),
          Lease.fast(10_000, 4_000, 500, true),
          Lease.fast(60_000, 28_000, 1_000, true),
          Lease.fast(12_000, DEVICE_MS, 12_100, true),
          Lease.fast(12_000, DEVICE_MS, 1_125, false),
          Lease.fast(20_000, 4_000, 1_000, false));

  @Test
  void aRestartExtendsALeaseAsFarAsTheLockAllows() {
    Lease fast = Lease.fast(12_000, DEVICE_MS, 1_125, true);
    assertThat(fast.outlastingRestart())
        .isEqualTo(new Lease(3_000, 7_000, 75_000, 76_000, 10_000, 900));
    assertThat(Lease.compatible(DEVICE_MS).outlastingRestart())
        .isEqualTo(new Lease(10_000, 30_000, 72_000, 87_000, 10_000, 20_000));
    assertThat(fast.allowingProofOf(80_000).outlastingRestart().fitsTheLock()).isTrue();
    for (Lease kept :
        List.of(Lease.behindMultiplexer(), Lease.fast(90_000, DEVICE_MS, 1_125, true))) {
      assertThat(kept.outlastingRestart()).isEqualTo(kept);
    }
  }

  @Test
  void theNumbersAreThoseOfTheDocument() {
    assertThat(Lease.compatible(DEVICE_MS))
        .isEqualTo(new Lease(10_000, 30_000, 45_000, 60_000, 10_000, 20_000));
    assertThat(Lease.compatible(DEVICE_MS).victimEndMs()).isEqualTo(90_000);
    Lease fast = Lease.fast(12_000, DEVICE_MS, 1_125, true);
    assertThat(fast).isEqualTo(new Lease(3_000, 7_000, 11_000, 12_000, 10_000, 900));
    assertThat(fast.killMs()).hasValue(12_400);
    assertThat(fast.victimEndMs()).isEqualTo(22_900);
    assertThat(Lease.deadlineMs(fast.victimEndMs())).isEqualTo(24_910);
    Lease patient = Lease.fast(12_000, DEVICE_MS, 1_125, false);
    assertThat(patient).isEqualTo(new Lease(3_000, 7_000, 11_000, 12_000, 10_000, 20_000));
    assertThat(patient.killMs()).isEmpty();
    assertThat(patient.victimEndMs()).isEqualTo(42_000);
    assertThat(Lease.behindMultiplexer())
        .isEqualTo(new Lease(5_000, 12_000, 15_000, 20_000, 70_000, 27_000));
  }

  @Test
  void theLockOfForeignManagersOutlastsEveryLeaseButTheLongest() {
    assertThat(Lease.compatible(DEVICE_MS).fitsTheLock()).isTrue();
    assertThat(Lease.compatible(28_000).fitsTheLock()).isTrue();
    assertThat(Lease.compatible(28_000).feedMs()).isEqualTo(33_000);
    assertThat(Lease.compatible(19_000).feedMs()).isEqualTo(60_000);
    assertThat(Lease.fast(60_000, 28_000, 1_000, false).fitsTheLock()).isFalse();
    assertThat(Lease.behindMultiplexer().fitsTheLock()).isTrue();
  }

  @Test
  void aSlowRingLengthensTheLeaseSoThatItsReformationStopsNobody() {
    for (long token : new long[] {500, 1_125, 3_650, 12_100}) {
      Lease lease = Lease.fast(10_000, DEVICE_MS, token, true);
      assertThat(lease.stopGuestsMs())
          .isGreaterThanOrEqualTo(lease.renewMs() + 3 * token + Lease.WRITE_MS);
      assertThat(lease.feedMs() - lease.stopGuestsMs()).isEqualTo(Lease.STOP_MS);
    }
  }

  /**
   * Simulates a node from its last refresh on, in true time. Its loop checks and feeds with pauses
   * anywhere, its clock and its hardware's drift by up to 200 ppm, and the device resets it when
   * not fed. Its process may be killed at any moment, and the kernel kills it at its deadline; then
   * the device is fed once more, and another process may take over. The other nodes' clock drifts
   * too.
   */
  @Property(tries = 6_000)
  void whateverIsPausedOrKilledTheVictimIsPastItsEndBeforeTheDeadline(@ForAll long seed) {
    Random random = new Random(seed);
    Lease lease = LEASES.get(random.nextInt(LEASES.size()));
    double end = new Life(lease, random).end();
    double othersClock = 1 + drift(random);
    double deadline = Lease.deadlineMs(lease.victimEndMs()) / othersClock;
    assertThat(end + Lease.RESET_MS - 2).as(lease.toString()).isLessThanOrEqualTo(deadline);
  }

  private static final class Life {
    private final Lease lease;
    private final Random random;
    private final double clock;
    private final double grantMs;

    /**
     * From a process's death until the device is closed, which feeds it; 0 = whenever it may be.
     */
    private final double closedMs;

    private final double killAt;

    /** Whether the current process has opened the device. */
    private boolean held = true;

    private double now;
    private double resetAt;

    Life(Lease lease, Random random) {
      this.lease = lease;
      this.random = random;
      this.clock = 1 + drift(random);
      this.grantMs = lease.grantMs() / (1 + drift(random));
      OptionalLong killMs = lease.killMs();
      this.killAt = killMs.isPresent() ? killMs.getAsLong() / clock : Double.POSITIVE_INFINITY;
      this.closedMs =
          killMs.isPresent() ? lease.feedMs() + lease.pauseMs() - killMs.getAsLong() : 0;
      this.now = random.nextDouble() * lease.renewMs();
      this.resetAt = now + grantMs;
    }

    /** When the device resets the host. */
    double end() {
      boolean ownDevice = lease.killMs().isPresent() || lease.pauseMs() >= lease.grantMs();
      WatchdogUse use = WatchdogUse.idle().renewed(Holder.LRM, 0);
      while (passes(pause(random, lease))) {
        WatchdogUse.Look look = use.look(lease, false, (long) (now * clock));
        use = look.use();
        if (look.duty() == Duty.OVER) {
          return ownDevice && held ? letsGo() : resetAt;
        }
        // Behind the multiplexer only the lease's own value bounds this pause.
        double late = pause(random, lease);
        if (!passes(ownDevice ? late : Math.min(late, lease.pauseMs()))) {
          return resetAt;
        }
        resetAt = now + grantMs;
        held = true;
        if (ownDevice && random.nextInt(10) == 0) {
          dies();
        }
      }
      return resetAt;
    }

    /** Whether the process survives that long; if the kernel kills it, that feeds the device. */
    private boolean passes(double ms) {
      now += ms;
      if (now < Math.min(resetAt, killAt)) {
        return true;
      }
      if (held && killAt < resetAt) {
        closed(killAt);
      }
      return false;
    }

    /** Closing feeds the device; the loop may be paused or die before that. */
    private double letsGo() {
      if (passes(random.nextBoolean() ? 0 : pause(random, lease))) {
        resetAt = now + grantMs;
      }
      return resetAt;
    }

    /** The process dies at any moment before the reset; its successor checks before it feeds. */
    private void dies() {
      now += random.nextDouble() * (Math.min(resetAt, killAt) - now);
      closed(now);
      held = false;
    }

    private void closed(double died) {
      double at = died + random.nextDouble() * closedMs;
      resetAt = at < resetAt ? at + grantMs : resetAt;
    }
  }

  private static double drift(Random random) {
    double most = Lease.DRIFT_PPM / 1e6;
    return random.nextInt(3) == 0
        ? most * (random.nextBoolean() ? 1 : -1)
        : most * (2 * random.nextDouble() - 1);
  }

  private static double pause(Random random, Lease lease) {
    return switch (random.nextInt(12)) {
      case 0 -> random.nextDouble() * 2 * lease.grantMs();
      case 1 -> random.nextDouble() * lease.feedMs();
      default -> random.nextDouble() * 2_000;
    };
  }

  @Test
  void theArithmeticIsTight() {
    for (boolean killed : new boolean[] {true, false}) {
      Lease lease = Lease.fast(12_000, DEVICE_MS, 1_000, killed);
      long worst = lease.feedMs() - 1 + lease.pauseMs() + lease.grantMs();
      assertThat(Lease.deadlineMs(lease.victimEndMs()) - worst - Lease.RESET_MS)
          .as("what is left, for 200 ppm on both sides")
          .isBetween(0L, 30L);
    }
  }

  @Test
  void whoeverCouldFeedLateIsKilledByTheOldestLease() {
    Lease lease = Lease.fast(12_000, DEVICE_MS, 1_000, true);
    WatchdogUse use = WatchdogUse.idle().renewed(Holder.LRM, 5_000).renewed(Holder.CRM, 4_000);
    assertThat(use.killAtMs(lease)).hasValue(16_400);
    assertThat(use.released(Holder.CRM).killAtMs(lease)).hasValue(17_400);
    assertThat(WatchdogUse.idle().killAtMs(lease)).isEmpty();
    assertThat(use.killAtMs(Lease.compatible(DEVICE_MS))).isEmpty();
  }

  @Test
  void theLoopWakesWhenADutyChanges() {
    Lease lease = Lease.fast(12_000, DEVICE_MS, 1_000, true);
    WatchdogUse use = WatchdogUse.idle().renewed(Holder.LRM, 5_000);
    assertThat(use.lookAgainMs(lease, 6_000, 1_000)).isEqualTo(1_000);
    assertThat(use.lookAgainMs(lease, 15_700, 1_000)).isEqualTo(300);
    assertThat(use.lookAgainMs(lease, 16_000, 1_000)).isEqualTo(1_000);
    assertThat(use.lookAgainMs(lease, 16_999, 1_000)).isEqualTo(1);
    assertThat(use.lookAgainMs(lease, 17_000, 1_000)).isEqualTo(1_000);
  }

  @Test
  void guestsThatAreGoneEndItUnlessTheManagerIsOverToo() {
    Lease lease = Lease.fast(12_000, DEVICE_MS, 1_000, true);
    WatchdogUse alone = WatchdogUse.idle().renewed(Holder.LRM, 0).look(lease, true, 12_000).use();
    assertThat(alone.guestsGone()).isEqualTo(WatchdogUse.idle());
    WatchdogUse both =
        WatchdogUse.idle()
            .renewed(Holder.LRM, 0)
            .renewed(Holder.CRM, 0)
            .look(lease, true, 12_000)
            .use();
    assertThat(both.guestsGone().over()).isTrue();
    assertThat(both.released(Holder.CRM).guestsGone()).isEqualTo(WatchdogUse.idle());
  }

  @Test
  void guestsAreStoppedFirstAndFeedingEndsForGood() {
    Lease lease = Lease.compatible(DEVICE_MS);
    WatchdogUse use = WatchdogUse.idle();
    assertThat(use.look(lease, true, 5_000).duty()).isEqualTo(Duty.IDLE);
    use = use.renewed(Holder.LRM, 5_000).renewed(Holder.CRM, 5_000);
    assertThat(use.look(lease, true, 49_999).duty()).isEqualTo(Duty.FEED);
    assertThat(use.look(lease, true, 50_000).duty()).isEqualTo(Duty.FEED_AND_STOP_GUESTS);
    assertThat(use.look(lease, false, 50_000).duty()).isEqualTo(Duty.FEED);
    assertThat(use.leftMs(lease, 50_000)).hasValue(15_000);
    WatchdogUse over = use.look(lease, true, 65_000).use();
    assertThat(over.renewed(Holder.LRM, 65_001).look(lease, true, 65_001).duty())
        .as("others may count on the reset")
        .isEqualTo(Duty.OVER);
    assertThat(over.released(Holder.LRM).released(Holder.CRM).look(lease, true, 66_000).duty())
        .isEqualTo(Duty.OVER);
  }

  @Test
  void anOlderRefreshThatIsToldLateDoesNotShortenNorLengthenTheLease() {
    WatchdogUse use = WatchdogUse.idle().renewed(Holder.LRM, 9_000).renewed(Holder.LRM, 5_000);
    assertThat(use.ageMs(Holder.LRM, 10_000)).hasValue(1_000);
    assertThat(use.ageMs(Holder.CRM, 10_000)).isEmpty();
  }
}
