package org.quorate.health.run;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.quorate.health.CheckOutcome;

/**
 * A named check. It only reads.
 *
 * @param name stable: scripts, matchers and metrics use it
 * @param interval how often the reporting node runs it
 */
public record HealthCheck(String name, Duration interval, Callable<CheckOutcome> body) {}
