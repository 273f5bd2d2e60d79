package org.quorate.ha.impairment;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;

/**
 * A node's recent failures, and its quarantine. They are kept in {@code manager_status}, because
 * the master may be the node that fails. Times are therefore wall time; a clock that is set back
 * does not prolong a quarantine.
 *
 * @param seconds when it failed within the last hour
 * @param down its present absence is counted
 * @param untilSeconds the end of its quarantine, which moves when it returns; 0 = none
 */
public record NodeFailures(List<Long> seconds, boolean down, long untilSeconds) {
  public static final String FIELD = "quorate_failures";
  public static final NodeFailures NONE = new NodeFailures(List.of(), false, 0);

  private static final long WINDOW_SECONDS = 3600;

  public NodeFailures {
    seconds = List.copyOf(seconds);
  }

  public boolean isQuarantined() {
    return untilSeconds != 0;
  }

  /**
   * The state after a round of the master.
   *
   * @param failed the node is absent, and has not announced that
   */
  public NodeFailures step(boolean failed, ImpairmentSettings settings, long nowSeconds) {
    boolean fails = failed && !down;
    List<Long> recent =
        Stream.concat(seconds.stream(), fails ? Stream.of(nowSeconds) : Stream.empty())
            .map(at -> Math.min(at, nowSeconds))
            .filter(at -> nowSeconds - at < WINDOW_SECONDS)
            .toList();
    long latest = nowSeconds + settings.number(ImpairmentOption.QUARANTINE_TIME);
    if ((fails && recent.size() >= settings.number(ImpairmentOption.QUARANTINE_FAILURES))
        || (isQuarantined() && failed != down)) {
      return new NodeFailures(recent, failed, latest);
    }
    return new NodeFailures(
        recent, failed, failed || nowSeconds < untilSeconds ? Math.min(untilSeconds, latest) : 0);
  }

  /** After an administrator has released the node. */
  public NodeFailures released() {
    return new NodeFailures(List.of(), down, 0);
  }

  /** Reads the field; what is damaged counts as no failure. */
  public static SortedMap<NodeName, NodeFailures> of(ManagerStatus status) {
    SortedMap<NodeName, NodeFailures> all = new TreeMap<>();
    if (status.extra().get(FIELD) instanceof Map<?, ?> nodes) {
      nodes.forEach((name, value) -> {
        if (value instanceof Map<?, ?> one && one.get("times") instanceof List<?> times) {
          var failures =
              new NodeFailures(
                  times.stream().map(NodeFailures::number).toList(),
                  number(one.get("down")) != 0,
                  number(one.get("until")));
          NodeName.of(String.valueOf(name)).ifPresent(node -> all.put(node, failures));
        }
      });
    }
    return all;
  }

  static long number(@Nullable Object value) {
    return value instanceof Number number ? Math.max(0, number.longValue()) : 0;
  }

  /** The value of the field. */
  public static Map<String, Object> field(Map<NodeName, NodeFailures> all) {
    Map<String, Object> field = new TreeMap<>();
    all.forEach((node, its) -> {
      if (!its.equals(NONE)) {
        field.put(
            node.value(),
            new TreeMap<>(
                Map.of("times", its.seconds, "down", its.down ? 1 : 0, "until", its.untilSeconds)));
      }
    });
    return field;
  }
}
