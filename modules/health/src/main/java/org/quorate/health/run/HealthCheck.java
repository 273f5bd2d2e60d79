package org.quorate.health.run;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorate.health.CheckOutcome;
import org.quorate.operations.schedule.UnchangedInputs;

/**
 * A named check. It only reads.
 *
 * @param name stable: scripts, matchers and metrics use it
 * @param interval how often the reporting node runs it
 * @param inputs what must change before a check that has passed can find something, time aside;
 *     checks with the same instance share its readings
 * @param lifetime how long a passed result stands while the inputs are unchanged
 */
public record HealthCheck(
    String name,
    Duration interval,
    Optional<Inputs> inputs,
    Duration lifetime,
    Callable<CheckOutcome> body) {
  /** Reads an immutable value to compare; empty if it is unknown. */
  @FunctionalInterface
  public interface Inputs extends Callable<Optional<?>> {}

  /** A check that runs at every interval. */
  public HealthCheck(String name, Duration interval, Callable<CheckOutcome> body) {
    this(name, interval, Optional.empty(), body);
  }

  /** A check that runs at least each minute. */
  public HealthCheck(
      String name, Duration interval, Optional<Inputs> inputs, Callable<CheckOutcome> body) {
    this(name, interval, inputs, UnchangedInputs.LIFETIME, body);
  }
}
