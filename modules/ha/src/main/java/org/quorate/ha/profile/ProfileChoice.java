package org.quorate.ha.profile;

import java.util.Optional;
import java.util.OptionalLong;
import org.quorate.fencing.lease.Lease;

/**
 * The profile in effect on a node.
 *
 * @param reason why it was chosen, for display
 * @param lease the limits that the node itself observes
 * @param promiseMs how long it may act after the start of its last refresh, which other nodes rely
 *     on; empty = they wait for its lock of 120 s
 * @param guestsFirst its guests are stopped before its host is reset
 */
public record ProfileChoice(
    Profile profile, String reason, Lease lease, OptionalLong promiseMs, boolean guestsFirst) {

  /**
   * The inputs of the choice.
   *
   * @param foreign name of a node whose cluster file system or LRM is not Quorate's
   * @param ring from corosync.conf
   * @param multiplexer the watchdog is behind the multiplexer
   * @param managersOurs only the cluster file system is foreign: the hosts run Proxmox VE with
   *     Quorate's HA manager
   * @param killedInTime the kernel kills a daemon that could feed the watchdog late
   * @param deviceGuarded this node's cluster file system never continues on a quorum device's vote
   *     after another partition did
   */
  public record Facts(
      Optional<String> foreign,
      RingFacts ring,
      boolean multiplexer,
      boolean managersOurs,
      boolean killedInTime,
      boolean deviceGuarded) {
    /** Why two partitions might both refresh their locks; empty if they cannot. */
    public Optional<String> votingObstacle() {
      return switch (ring.voting()) {
        case MAJORITY -> Optional.empty();
        case FFSPLIT ->
            deviceGuarded
                ? Optional.empty()
                : Optional.of(ProfileReasons.QDEVICE_UNMONITORED.text());
        case OTHER -> Optional.of(ProfileReasons.TWO_QUORUMS.text());
      };
    }
  }

  /** The next refresh, and the write in flight while the membership forms. */
  private static final int BESIDE_THE_RING_MS = 10_000;

  /** Token, consensus and synchronization. */
  private static final int TOKENS = 3;

  public static ProfileChoice of(ProfileSettings settings, Facts facts) {
    Lease lease =
        Lease.fast(
                settings.leaseSeconds() * 1_000L,
                settings.watchdogSeconds() * 1_000L,
                facts.ring().tokenMs(),
                facts.killedInTime())
            .outlasting(facts.ring().deviceWaitMs());
    Optional<String> obstacle =
        obstacle(settings, facts)
            .or(() ->
                lease.fitsTheLock()
                    ? Optional.empty()
                    : Optional.of(
                        lease.feedMs() > settings.leaseSeconds() * 1_000L
                            ? tooLong(facts.ring())
                            : ProfileReasons.LONG_LEASE.text()));
    if (obstacle.isPresent() && isBesideProxmoxVe(settings, facts)) {
      return besideProxmoxVe(settings, facts.ring());
    }
    if (obstacle.isPresent()) {
      return new ProfileChoice(
          Profile.COMPATIBLE,
          obstacle.get(),
          facts.multiplexer()
              ? Lease.behindMultiplexer(waitMs(facts.ring()))
              : Lease.compatible(settings.watchdogSeconds() * 1_000L)
                  .renewedToOutlast(waitMs(facts.ring())),
          OptionalLong.empty(),
          settings.guestsFirst().orElse(false));
    }
    return new ProfileChoice(
        Profile.FAST,
        settings.profile().isPresent()
            ? ProfileReasons.CONFIGURED.text()
            : ProfileReasons.ALL_QUORATE.text(),
        lease,
        OptionalLong.of(lease.victimEndMs()),
        settings.guestsFirst().orElse(true));
  }

  /**
   * This choice with a longer lease, which is promised if the present one is.
   *
   * @param purpose one of the {@link ProfileReasons}
   */
  public ProfileChoice extendedTo(Lease longer, String purpose) {
    return longer.equals(lease)
        ? this
        : new ProfileChoice(
            profile,
            reason + "; " + purpose,
            longer,
            promiseMs.isPresent() ? OptionalLong.of(longer.victimEndMs()) : promiseMs,
            guestsFirst);
  }

  private static boolean isBesideProxmoxVe(ProfileSettings settings, Facts facts) {
    return facts.managersOurs()
        && facts.multiplexer()
        && !settings.profile().equals(Optional.of(Profile.COMPATIBLE));
  }

  /**
   * On Proxmox VE hosts a lease promise cannot be trusted, so a node without a fence device is
   * waited for as usual. Guests are stopped before their host only if the failure of another node
   * can never trigger that.
   */
  private static ProfileChoice besideProxmoxVe(ProfileSettings settings, RingFacts ring) {
    Lease lease = Lease.behindMultiplexer(waitMs(ring));
    boolean patient =
        BESIDE_THE_RING_MS + TOKENS * ring.tokenMs() <= Lease.behindMultiplexer().stopGuestsMs()
            && lease.outlasts(waitMs(ring));
    return new ProfileChoice(
        Profile.FAST,
        ProfileReasons.ALL_QUORATE.text() + "; " + ProfileReasons.SLOW_FAILOVER.text(),
        lease,
        OptionalLong.empty(),
        settings.guestsFirst().orElse(patient));
  }

  /** How long the failure of another node can block a refresh. */
  private static long waitMs(RingFacts ring) {
    return Math.max(TOKENS * ring.tokenMs(), ring.deviceWaitMs());
  }

  private static Optional<String> obstacle(ProfileSettings settings, Facts facts) {
    if (settings.profile().equals(Optional.of(Profile.COMPATIBLE))) {
      return Optional.of(ProfileReasons.CONFIGURED.text());
    }
    if (settings.watchdog().equals(ProfileSettings.WATCHDOG_NONE)) {
      return Optional.of(ProfileReasons.NO_WATCHDOG.text());
    }
    if (facts.foreign().isPresent()) {
      return Optional.of(facts.foreign().get());
    }
    if (facts.multiplexer()) {
      return Optional.of(ProfileReasons.MULTIPLEXER.text());
    }
    return facts.votingObstacle();
  }

  private static String tooLong(RingFacts ring) {
    return ring.deviceWaitMs() > TOKENS * ring.tokenMs()
        ? ProfileReasons.QDEVICE_TIMEOUT.text()
        : ProfileReasons.TOKEN_TIMEOUT.text();
  }
}
