package org.quorate.ha.order;

import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/**
 * Makes services start after others are ready, wherever and for whatever reason they start.
 *
 * @param resources the dependent services
 * @param after their dependencies, if these are requested to be started
 * @param ready the probe that shows that a service in {@code after} is ready
 * @param timeoutSeconds the maximum wait, since a broken dependency must not keep everything down;
 *     0 = wait indefinitely
 */
public record OrderRule(
    String id,
    SortedSet<ServiceId> resources,
    SortedSet<ServiceId> after,
    Probe ready,
    int timeoutSeconds,
    boolean disabled,
    @Nullable String comment) {
  /** The section type. */
  public static final String TYPE = "start-order";

  /** A guest with a database has started by then. */
  public static final int TIMEOUT_DEFAULT_SECONDS = 300;

  public static final int TIMEOUT_MAX_SECONDS = 86_400;

  /** By default a service is ready as soon as it runs. */
  public static final Probe READY_DEFAULT = new Probe.Delay(0);

  public OrderRule {
    resources = Collections.unmodifiableSortedSet(new TreeSet<>(resources));
    after = Collections.unmodifiableSortedSet(new TreeSet<>(after));
    if (timeoutSeconds < 0 || timeoutSeconds > TIMEOUT_MAX_SECONDS) {
      throw new InvalidInput(
          Message.of(
              "start-order.invalid-timeout",
              "the timeout of start order rule '{id}' must be 0 (no timeout) to {max} seconds",
              id,
              TIMEOUT_MAX_SECONDS));
    }
    for (ServiceId sid : resources) {
      if (after.contains(sid)) {
        throw new InvalidInput(
            Message.of(
                "start-order.waits-for-itself",
                "start order rule '{id}' makes {sid} wait for itself: specify another resource",
                id,
                sid));
      }
    }
  }
}
