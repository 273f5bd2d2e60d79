package org.quorate.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Raises Awaitility's default timeout of 10 s in every test; JUnit finds this class as a service. A
 * timeout only ends a hung test, so it must be far above what a busy machine needs.
 */
public final class Patience implements BeforeAllCallback {
  /** How long a test waits for a state, unless it needs longer. */
  public static final Duration LIMIT = Duration.ofSeconds(90);

  private static final Duration FIRST_POLL = Duration.ofMillis(2);
  private static final Duration LONGEST_POLL = Duration.ofMillis(100);

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(LIMIT);
    Awaitility.setDefaultPollInterval(Patience::interval);
  }

  /** Most states are reached at once or within milliseconds; the others are polled less often. */
  private static Duration interval(int polls, Duration previous) {
    Duration next = polls <= 1 ? FIRST_POLL : previous.multipliedBy(2);
    return next.compareTo(LONGEST_POLL) < 0 ? next : LONGEST_POLL;
  }
}
