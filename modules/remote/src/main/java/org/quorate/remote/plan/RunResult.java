package org.quorate.remote.plan;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;

/**
 * The result of one run of a plan.
 *
 * @param id the same in both clusters
 * @param here false if this cluster took no part, and has it from the other one
 * @param started epoch seconds on this cluster's clock
 * @param bytes what the syncs of a switchover or failback have sent
 */
public record RunResult(
    String id,
    RunKind kind,
    Outcome outcome,
    boolean here,
    long started,
    long durationMs,
    Optional<Long> bytes,
    Optional<Message> error,
    List<GuestResult> guests) {
  /** Whether every guest reached its goal. */
  public enum Outcome {
    OK,
    FAILED,
    UNKNOWN
  }

  public RunResult {
    Stream.of(id, kind, outcome).forEach(Objects::requireNonNull);
    guests = List.copyOf(guests);
  }

  public boolean passed() {
    return outcome == Outcome.OK;
  }
}
