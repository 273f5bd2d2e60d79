package org.quorate.health.protection;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.health.Words;
import org.quorate.model.Message;

/**
 * The most that one loss may cost, in seconds.
 *
 * @param rto downtime
 * @param rpo lost writes
 */
public record RecoveryTarget(Optional<Long> rto, Optional<Long> rpo) {
  public static final RecoveryTarget NONE = new RecoveryTarget(Optional.empty(), Optional.empty());

  /** An older incident no longer describes the cluster. */
  private static final Duration INCIDENT_COUNTS = Duration.ofDays(30);

  /** From the best to the worst. */
  public enum TargetState {
    NONE,
    MET,
    UNPROVEN,
    MISSED
  }

  /**
   * @param reason a clause; empty unless the target is missed or unproven
   */
  public record Assessment(TargetState state, Message reason) {}

  RecoveryTarget orElse(RecoveryTarget other) {
    return new RecoveryTarget(rto.or(other::rto), rpo.or(other::rpo));
  }

  Assessment assess(RecoveryCost cost, Instant now) {
    if (equals(NONE)) {
      return new Assessment(TargetState.NONE, Message.EMPTY);
    }
    return switch (cost.recovery()) {
      case NOT_RUNNING -> new Assessment(TargetState.NONE, Message.EMPTY);
      case NONE -> new Assessment(TargetState.MISSED, cost.how());
      case UNKNOWN -> new Assessment(TargetState.UNPROVEN, cost.how());
      case AUTOMATIC, MANUAL ->
          Stream.concat(
                  rpo.map(most -> ofData(cost, most)).stream(),
                  rto.map(most -> ofTime(cost, most, now)).stream())
              .max(Comparator.comparing(Assessment::state))
              .orElseThrow();
    };
  }

  private static Assessment ofData(RecoveryCost cost, long most) {
    if (cost.dataLoss().isEmpty()) {
      return new Assessment(
          TargetState.UNPROVEN,
          Message.of("protection.rpo.unknown", "the age of its recovery point is unknown"));
    }
    long lost = cost.dataLoss().get();
    return within(
        lost,
        most,
        Message.of(
            "protection.rpo.missed",
            "it would lose the writes of {age}, and its RPO is {rpo}",
            period(lost),
            period(most)));
  }

  private static Assessment ofTime(RecoveryCost cost, long most, Instant now) {
    Optional<Long> suffered =
        cost.shown()
            .filter(proof ->
                proof.kind() == RecoveryCost.RecoveryProof.Kind.INCIDENT
                    && now.getEpochSecond() - proof.time() < INCIDENT_COUNTS.toSeconds())
            .flatMap(RecoveryCost.RecoveryProof::seconds)
            .filter(seconds -> seconds > most);
    if (suffered.isPresent()) {
      return new Assessment(
          TargetState.MISSED,
          Message.of(
              "protection.rto.incident",
              "it was down for {downtime} in its last incident, and its RTO is {rto}",
              period(suffered.get()),
              period(most)));
    }
    return cost.downtime()
        .map(down ->
            within(
                down,
                most,
                Message.of(
                    "protection.rto.missed",
                    "it would be down for {downtime}, and its RTO is {rto}",
                    period(down),
                    period(most))))
        .orElseGet(() ->
            new Assessment(
                TargetState.UNPROVEN,
                Message.of(
                    "protection.rto.unknown", "no successful test has measured its downtime")));
  }

  private static Assessment within(long seconds, long most, Message otherwise) {
    return seconds <= most
        ? new Assessment(TargetState.MET, Message.EMPTY)
        : new Assessment(TargetState.MISSED, otherwise);
  }

  private static Message period(long seconds) {
    return Words.period(Duration.ofSeconds(seconds));
  }
}
