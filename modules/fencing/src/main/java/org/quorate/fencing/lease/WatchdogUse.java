package org.quorate.fencing.lease;

import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Who relies on the node's watchdog, and what its loop has to do. The loop looks after waking and
 * right before feeding, never the other way round.
 *
 * <pre>
 * | holders' ages                       | duty                                     |
 * | no holder                           | IDLE: nothing is armed                   |
 * | all below stopGuestsMs              | FEED                                     |
 * | the LRM's from stopGuestsMs on      | FEED_AND_STOP_GUESTS, if so configured   |
 * | any from feedMs on                  | OVER: never fed again, the host is reset |
 * </pre>
 *
 * <p>From OVER only {@link #guestsGone} leads back, and only where nobody but the LRM relied on the
 * watchdog.
 *
 * @param beganMs when each holder began the last refresh of its lock that succeeded
 * @param over feeding ended for good: others may count on the reset
 */
public record WatchdogUse(Map<Holder, Long> beganMs, boolean over) {
  /** Who relies on the watchdog. */
  public enum Holder {
    CRM,
    LRM
  }

  /** What to do now. */
  public enum Duty {
    IDLE,
    FEED,
    FEED_AND_STOP_GUESTS,
    OVER
  }

  /** The duty, and the use as it is from now on. */
  public record Look(WatchdogUse use, Duty duty) {}

  public WatchdogUse {
    beganMs = Map.copyOf(beganMs);
  }

  public static WatchdogUse idle() {
    return new WatchdogUse(Map.of(), false);
  }

  /**
   * The holder refreshed its lock. An older refresh than the one known changes nothing, and neither
   * does any when it is over.
   */
  public WatchdogUse renewed(Holder holder, long renewedBeganMs) {
    Map<Holder, Long> changed = copy();
    changed.merge(holder, renewedBeganMs, Math::max);
    return new WatchdogUse(changed, over);
  }

  /** The holder needs the watchdog no more. */
  public WatchdogUse released(Holder holder) {
    Map<Holder, Long> changed = copy();
    changed.remove(holder);
    return new WatchdogUse(changed, over);
  }

  /**
   * It is proven that none of the node's HA guests runs or is about to: the LRM needs the watchdog
   * no more, also when feeding has ended. Another holder still does.
   */
  public WatchdogUse guestsGone() {
    WatchdogUse rest = released(Holder.LRM);
    return new WatchdogUse(rest.beganMs, over && !rest.beganMs.isEmpty());
  }

  public boolean armedBy(Holder holder) {
    return beganMs.containsKey(holder);
  }

  /**
   * The age of the holder's lease; empty when it has none.
   *
   * @param nowMs on the same clock as the beginnings
   */
  public OptionalLong ageMs(Holder holder, long nowMs) {
    Long began = beganMs.get(holder);
    return began == null ? OptionalLong.empty() : OptionalLong.of(nowMs - began);
  }

  /** What to do at this moment. */
  public Look look(Lease lease, boolean guestsFirst, long nowMs) {
    if (beganMs.isEmpty() && !over) {
      return new Look(this, Duty.IDLE);
    }
    boolean ended =
        over || beganMs.values().stream().anyMatch(began -> !lease.mayFeed(nowMs - began));
    if (ended) {
      return new Look(new WatchdogUse(beganMs, true), Duty.OVER);
    }
    OptionalLong age = ageMs(Holder.LRM, nowMs);
    boolean stop = guestsFirst && age.isPresent() && lease.mustStopGuests(age.getAsLong());
    return new Look(this, stop ? Duty.FEED_AND_STOP_GUESTS : Duty.FEED);
  }

  /** Milliseconds until feeding ends; empty when nothing is armed. */
  public OptionalLong leftMs(Lease lease, long nowMs) {
    return beganMs.values().stream().mapToLong(began -> began + lease.feedMs() - nowMs).min();
  }

  /** When the kernel has to kill whoever feeds the watchdog; empty = never. */
  public OptionalLong killAtMs(Lease lease) {
    OptionalLong age = lease.killMs();
    return age.isEmpty()
        ? age
        : beganMs.values().stream().mapToLong(began -> began + age.getAsLong()).min();
  }

  /**
   * Until the next look is due.
   *
   * @param mostMs the usual time; less when a duty changes before
   */
  public long lookAgainMs(Lease lease, long nowMs, long mostMs) {
    return beganMs.values().stream()
        .flatMapToLong(began -> LongStream.of(began + lease.stopGuestsMs(), began + lease.feedMs()))
        .map(change -> change - nowMs)
        .filter(left -> left > 0)
        .reduce(mostMs, Math::min);
  }

  private Map<Holder, Long> copy() {
    Map<Holder, Long> changed = new EnumMap<>(Holder.class);
    changed.putAll(beganMs);
    return changed;
  }
}
