package org.quorate.fencing.lease;

import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The holders of the node's watchdog, and the duty of its loop. The loop checks after waking and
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
 * <p>From OVER only {@link #guestsGone} leads back, and only if the LRM was the sole holder of the
 * watchdog.
 *
 * @param beganMs when each holder began the last refresh of its lock that succeeded
 * @param over feeding has ended permanently, so other nodes may count on the reset
 */
public record WatchdogUse(Map<Holder, Long> beganMs, boolean over) {
  /** A user of the watchdog. */
  public enum Holder {
    CRM,
    LRM
  }

  /** The action that the loop must take now. */
  public enum Duty {
    IDLE,
    FEED,
    FEED_AND_STOP_GUESTS,
    OVER
  }

  /** The duty, and the updated state. */
  public record Look(WatchdogUse use, Duty duty) {}

  public WatchdogUse {
    beganMs = Map.copyOf(beganMs);
  }

  public static WatchdogUse idle() {
    return new WatchdogUse(Map.of(), false);
  }

  /**
   * Records that the holder refreshed its lock. A refresh is ignored if it is older than the known
   * one, or if feeding has ended.
   */
  public WatchdogUse renewed(Holder holder, long renewedBeganMs) {
    Map<Holder, Long> changed = copy();
    changed.merge(holder, renewedBeganMs, Math::max);
    return new WatchdogUse(changed, over);
  }

  /** Ends the holder's use of the watchdog. */
  public WatchdogUse released(Holder holder) {
    Map<Holder, Long> changed = copy();
    changed.remove(holder);
    return new WatchdogUse(changed, over);
  }

  /**
   * Records the proof that none of the node's HA guests runs or is about to. The LRM then no longer
   * needs the watchdog, even if feeding has ended. Other holders still do.
   */
  public WatchdogUse guestsGone() {
    WatchdogUse rest = released(Holder.LRM);
    return new WatchdogUse(rest.beganMs, over && !rest.beganMs.isEmpty());
  }

  public boolean armedBy(Holder holder) {
    return beganMs.containsKey(holder);
  }

  /**
   * The age of the holder's lease; empty if it has none.
   *
   * @param nowMs on the same clock as the refresh times
   */
  public OptionalLong ageMs(Holder holder, long nowMs) {
    Long began = beganMs.get(holder);
    return began == null ? OptionalLong.empty() : OptionalLong.of(nowMs - began);
  }

  /** Evaluates the duty at this time. */
  public Look look(Lease lease, boolean guestsFirst, long nowMs) {
    if (beganMs.isEmpty() && !over) {
      return new Look(this, Duty.IDLE);
    }
    boolean ended = over;
    for (long began : beganMs.values()) {
      ended |= !lease.mayFeed(nowMs - began);
    }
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

  /** When the kernel must kill the process that feeds the watchdog; empty = never. */
  public OptionalLong killAtMs(Lease lease) {
    OptionalLong age = lease.killMs();
    return age.isEmpty()
        ? age
        : beganMs.values().stream().mapToLong(began -> began + age.getAsLong()).min();
  }

  /**
   * The time until the next check.
   *
   * @param mostMs the usual interval; shortened if the duty changes earlier
   */
  public long lookAgainMs(Lease lease, long nowMs, long mostMs) {
    long waitMs = mostMs;
    for (long began : beganMs.values()) {
      for (long ageMs : new long[] {lease.stopGuestsMs(), lease.feedMs()}) {
        long leftMs = began + ageMs - nowMs;
        if (leftMs > 0) {
          waitMs = Math.min(waitMs, leftMs);
        }
      }
    }
    return waitMs;
  }

  private Map<Holder, Long> copy() {
    Map<Holder, Long> changed = new EnumMap<>(Holder.class);
    changed.putAll(beganMs);
    return changed;
  }
}
