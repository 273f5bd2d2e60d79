package org.quorate.ha.status;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/**
 * How a service ranks when services compete for memory or workers.
 *
 * @param priority 0 to {@link #PRIORITY_MAX}; a higher one comes first
 * @param expendable whether it may be shut down, or left down, when a failover lacks memory
 */
public record Importance(int priority, boolean expendable) {
  public static final int PRIORITY_MAX = 1000;
  public static final Importance DEFAULT = new Importance(0, false);

  public static final Comparator<Importance> HIGHEST_FIRST =
      Comparator.comparingInt((Importance one) -> -one.priority())
          .thenComparing(Importance::expendable);

  private static final Function<
          Map<ServiceId, ServiceConfig>, List<Map.Entry<ServiceId, Importance>>>
      RANKED =
          configs ->
              configs.entrySet().stream()
                  .filter(service -> !Objects.equals(service.getValue().importance(), DEFAULT))
                  .map(service -> Map.entry(service.getKey(), service.getValue().importance()))
                  .toList();

  public Importance {
    if (priority < 0 || priority > PRIORITY_MAX) {
      throw new InvalidInput(
          Message.of(
              "ha.invalid-priority", "'priority' must be a number from 0 to {max}", PRIORITY_MAX));
    }
  }

  public static Importance of(@Nullable ServiceConfig config) {
    return config == null ? DEFAULT : config.importance();
  }

  /** Orders these services, the most important first. */
  public static Comparator<ServiceId> order(Map<ServiceId, ServiceConfig> configs) {
    return Comparator.comparing(sid -> of(configs.get(sid)), HIGHEST_FIRST);
  }

  /** Whether any service has a priority or is expendable. */
  public static boolean isUsed(Map<ServiceId, ServiceConfig> configs) {
    return !ranked(configs).isEmpty();
  }

  /** The services that have a priority or are expendable, in the order of the map. */
  public static List<Map.Entry<ServiceId, Importance>> ranked(
      Map<ServiceId, ServiceConfig> configs) {
    return Values.derived(configs, RANKED);
  }

  /** Whether a service of this importance may be shut down for one of the other. */
  public boolean yieldsTo(Importance other) {
    return expendable && !other.expendable && priority <= other.priority;
  }

  public Importance atLeast(Importance other) {
    return new Importance(Math.max(priority, other.priority), expendable && other.expendable);
  }
}
