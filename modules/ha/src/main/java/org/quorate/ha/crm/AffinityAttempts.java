package org.quorate.ha.crm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The moves for non-strict rules that have not lasted yet, kept in {@code manager_status}. A
 * migration may fail, or the guest may fail on its target and come back; a preference is not worth
 * repeating that without end.
 *
 * @param attempts by {@code SID NODE}
 */
record AffinityAttempts(Map<String, Attempt> attempts) {
  static final String FIELD = "quorate_affinity_moves";

  /** Each attempt restarts a container. */
  static final int ATTEMPTS_MAX = 3;

  static final long PAUSE_SECONDS = 600;

  /** A guest that runs on its target after this time has not failed there. */
  private static final long LASTED_SECONDS = 3600;

  /**
   * @param seconds the wall time of the last one
   */
  record Attempt(long count, long seconds) {}

  /** Skips what is damaged or has lasted, and targets that have left: they may return repaired. */
  static AffinityAttempts of(ManagerStatus status, Set<ServiceId> ruled, long nowSeconds) {
    Map<String, Attempt> open = new TreeMap<>();
    if (status.extra().get(FIELD) instanceof Map<?, ?> field) {
      for (ServiceId sid : ruled) {
        ServiceRecord record = status.services().get(sid);
        for (NodeName node : status.nodes().keySet()) {
          if (record != null
              && status.node(node) == NodeState.ONLINE
              && field.get(key(sid, node)) instanceof List<?> pair
              && pair.size() == 2
              && pair.getFirst() instanceof Number count
              && pair.getLast() instanceof Number seconds
              && !(record.running()
                  && record.node().equals(node)
                  && nowSeconds - seconds.longValue() >= LASTED_SECONDS)) {
            open.put(key(sid, node), new Attempt(count.longValue(), seconds.longValue()));
          }
        }
      }
    }
    return new AffinityAttempts(open);
  }

  boolean allows(ServiceId sid, NodeName target, long nowSeconds) {
    Attempt last = attempts.get(key(sid, target));
    return last == null
        || (last.count() < ATTEMPTS_MAX && Math.abs(nowSeconds - last.seconds()) >= PAUSE_SECONDS);
  }

  AffinityAttempts with(List<ServiceId> bundle, NodeName target, long nowSeconds) {
    Map<String, Attempt> more = new TreeMap<>(attempts);
    for (ServiceId sid : bundle) {
      more.merge(
          key(sid, target),
          new Attempt(1, nowSeconds),
          (last, _) -> new Attempt(last.count() + 1, nowSeconds));
    }
    return new AffinityAttempts(more);
  }

  /** Updates the field of the status; an empty one is left out. */
  void store(Map<String, Object> extra) {
    Map<String, Object> field = new TreeMap<>();
    attempts.forEach((key, one) -> field.put(key, List.of(one.count(), one.seconds())));
    extra.compute(FIELD, (_, _) -> field.isEmpty() ? null : field);
  }

  private static String key(ServiceId sid, NodeName node) {
    return sid + " " + node;
  }
}
