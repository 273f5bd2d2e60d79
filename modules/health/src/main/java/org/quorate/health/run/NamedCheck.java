package org.quorate.health.run;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorate.health.CheckOutcome;
import org.quorate.health.HealthStatus;
import org.quorate.operations.schedule.UnchangedInputs;

/**
 * A named check. It only reads.
 *
 * @param name stable: scripts, matchers and metrics use it
 * @param interval how often the reporting node runs it
 * @param inputs what must change before a check that has passed can find something, time aside;
 *     checks with the same instance share its readings
 * @param lifetime how long a passed result stands while the inputs are unchanged
 * @param exact whether the inputs determine the whole result, so that one with findings stands too
 */
public record NamedCheck(
    String name,
    Duration interval,
    Optional<Inputs> inputs,
    Duration lifetime,
    boolean exact,
    Callable<CheckOutcome> body) {
  /** Reads an immutable value to compare; empty if it is unknown. */
  @FunctionalInterface
  public interface Inputs extends Callable<Optional<?>> {}

  /** A check that runs at every interval. */
  public NamedCheck(String name, Duration interval, Callable<CheckOutcome> body) {
    this(name, interval, Optional.empty(), body);
  }

  /** A check that runs at least each minute while its feature is in use. */
  public NamedCheck(
      String name, Duration interval, Optional<Inputs> inputs, Callable<CheckOutcome> body) {
    this(name, interval, inputs, UnchangedInputs.LIFETIME, body);
  }

  /** A check that runs at every interval while it has findings. */
  public NamedCheck(
      String name,
      Duration interval,
      Optional<Inputs> inputs,
      Duration lifetime,
      Callable<CheckOutcome> body) {
    this(name, interval, inputs, lifetime, false, body);
  }

  /** A check whose result depends on nothing but its inputs. */
  public static NamedCheck exact(
      String name, Duration interval, Inputs inputs, Callable<CheckOutcome> body) {
    return new NamedCheck(
        name, interval, Optional.of(inputs), UnchangedInputs.LONG_LIFETIME, true, body);
  }

  /** Whether this result holds while the inputs are unchanged. */
  public boolean stands(CheckOutcome outcome) {
    return exact ? !outcome.failed() : outcome.status() == HealthStatus.OK;
  }

  /** Time alone causes no finding about a feature that is not in use. */
  public Duration lifetimeOf(CheckOutcome outcome) {
    return outcome.coverage() == CheckOutcome.Coverage.UNUSED
            || outcome.coverage() == CheckOutcome.Coverage.NOT_RUN
        ? UnchangedInputs.LONG_LIFETIME
        : lifetime;
  }
}
