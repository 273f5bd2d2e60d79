package org.quorate.ha.placement;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.quorate.model.Message;

/**
 * Which loss of writes a guest's automatic failover may accept. A replica's age counts until the
 * failure of the guest's node, and both times are on that node's clock.
 *
 * @param maxMinutes its {@code max-replica-age}: 0 for any loss; empty to follow the schedule
 * @param lastSeenSeconds the time of the node's last status; empty if it does not keep that current
 * @param shutDown whether the node is shutting down or has done so, which includes a final sync
 */
public record ReplicaAgeRule(
    OptionalInt maxMinutes, OptionalLong lastSeenSeconds, boolean shutDown) {
  public static final ReplicaAgeRule DEFAULT = of(OptionalInt.empty());

  private static final int MINUTE = 60;

  /**
   * A sync can follow the last status of a node that hangs, until its watchdog resets it. A later
   * recovery point was stamped by a wrong clock.
   */
  private static final Duration AFTER_LAST_STATUS = Duration.ofMinutes(3);

  /** Allows for the time since the failure, if the reader's clock has to stand in. */
  private static final Duration FENCING = Duration.ofMinutes(5);

  /** For a node of which nothing is known. */
  public static ReplicaAgeRule of(OptionalInt maxMinutes) {
    return new ReplicaAgeRule(maxMinutes, OptionalLong.empty(), false);
  }

  /** The age of a recovery point; empty if it lies in the future. */
  Optional<Long> minutes(long takenSeconds, long nowSeconds) {
    long age = lastSeenSeconds.orElse(nowSeconds) - takenSeconds;
    return age < -AFTER_LAST_STATUS.toSeconds()
        ? Optional.empty()
        : Optional.of(Math.max(0, age) / MINUTE);
  }

  /**
   * Why a replica that may lack the guest's last writes is not used; its node is the subject.
   *
   * @param overdueSeconds when its job should have replaced it
   */
  Optional<Message> refusal(long takenSeconds, long overdueSeconds, long nowSeconds) {
    if (maxMinutes.equals(OptionalInt.of(0))) {
      return Optional.empty();
    }
    Optional<Long> minutes = minutes(takenSeconds, nowSeconds);
    Message age = ReplicatedGuest.age(minutes);
    if (shutDown) {
      return Optional.of(
          Message.of(
              "placement.replica-without-final-sync",
              "has a replica that is {age} and lacks the last writes, because the guest's node shut down without a final sync",
              age));
    }
    if (minutes.isEmpty()) {
      return Optional.of(
          Message.of(
              "placement.replica-in-future",
              "has a replica of unknown age: its timestamp is in the future"));
    }
    if (maxMinutes.isPresent()) {
      long seconds = lastSeenSeconds.orElse(nowSeconds) - takenSeconds;
      return seconds <= (long) maxMinutes.getAsInt() * MINUTE
          ? Optional.empty()
          : Optional.of(
              Message.of(
                  "placement.replica-above-max-age",
                  "has a replica that is {age}, and the maximum replica age is {max} min",
                  age,
                  maxMinutes.getAsInt()));
    }
    return lastSeenSeconds.orElse(nowSeconds - FENCING.toSeconds()) <= overdueSeconds
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "placement.replica-overdue",
                "has a replica that is {age}, which is older than its job's schedule allows",
                age));
  }
}
