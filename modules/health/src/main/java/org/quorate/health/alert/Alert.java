package org.quorate.health.alert;

import java.util.Map;
import java.util.Objects;
import org.quorate.health.HealthStatus;

/**
 * A finding that is, or recently was, present. Times are milliseconds since 1970.
 *
 * @param sinceMs when this occurrence was first seen
 * @param notified the worst status that was notified for this occurrence; OK if none was
 * @param goneMs since when the finding has been absent; 0 while it is present
 * @param resolved whether its end was notified
 * @param repeats how often it returned soon after it was resolved
 * @param correlationId shared by the findings of its first message; empty before that, and from
 *     release 0.3.0
 */
public record Alert(
    String id,
    String title,
    Map<String, String> subject,
    long sinceMs,
    HealthStatus notified,
    long goneMs,
    boolean resolved,
    int repeats,
    String correlationId) {
  public Alert {
    correlationId = Objects.requireNonNullElse(correlationId, "");
    subject = Map.copyOf(subject);
  }

  public String check() {
    return id.substring(0, id.indexOf('/'));
  }

  Alert gone(long timeMs) {
    return new Alert(
        id, title, subject, sinceMs, notified, timeMs, resolved, repeats, correlationId);
  }

  Alert correlated(String shared) {
    return new Alert(id, title, subject, sinceMs, notified, goneMs, resolved, repeats, shared);
  }
}
