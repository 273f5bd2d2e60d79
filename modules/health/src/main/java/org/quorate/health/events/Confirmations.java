package org.quorate.health.events;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.quorate.health.HealthReport;
import org.quorate.health.alert.Alerts;

/**
 * Has a check run again before one of its findings is notified or resolved, because its cached
 * result may be older than the finding's delay. For one thread.
 */
final class Confirmations {
  /** Covers a check that has run for this round's report. */
  private static final Duration RECENT = Duration.ofSeconds(2);

  private final Consumer<String> expire;
  private final LongSupplier nanos;

  /** When each check was made due; removed when it has a result and no message waits. */
  private final Map<String, Long> requestedNs = new HashMap<>();

  /**
   * @param expire makes the check with this name run for the next report
   */
  Confirmations(Consumer<String> expire, LongSupplier nanos) {
    this.expire = expire;
    this.nanos = nanos;
  }

  Alerts.Step step(Alerts before, HealthReport report, long nowMs) {
    Alerts.Step step =
        before.step(report, check -> report.check(check).map(this::isRecent).orElse(true), nowMs);
    requestedNs
        .keySet()
        .removeIf(check -> !step.unconfirmed().contains(check) && hasResult(report, check));
    for (String check : step.unconfirmed()) {
      if (requestedNs.putIfAbsent(check, nanos.getAsLong()) == null) {
        expire.accept(check);
      }
    }
    return step;
  }

  /** A check that runs for long has none meanwhile, and its request must outlast that. */
  private static boolean hasResult(HealthReport report, String check) {
    return report.check(check).filter(entry -> entry.outcome().failed()).isEmpty();
  }

  /** A slow check never has a young result, so any run since the request counts. */
  private boolean isRecent(HealthReport.Entry entry) {
    Long sinceNs = requestedNs.get(entry.name());
    return entry.age().compareTo(RECENT) <= 0
        || (sinceNs != null && entry.age().toNanos() <= nanos.getAsLong() - sinceNs);
  }
}
