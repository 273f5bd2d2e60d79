package org.quorate.ha.impairment;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The impaired nodes that guests were ordered to leave within the last hour, kept in {@code
 * manager_status}. A guest may cause the fault itself, as when a switch disables each port on which
 * it sends a BPDU.
 *
 * @param guests for each, the oldest first
 */
public record PastEvacuations(Map<ServiceId, List<Departure>> guests) {
  public static final String FIELD = "quorate_evacuations";

  /** A guest that meets an impairment on one more node than this stays there. */
  public static final int IN_A_ROW_MAX = 3;

  private static final long WINDOW_SECONDS = 3600;

  /** The first of consecutive orders to leave a node, in wall time. */
  public record Departure(NodeName node, long seconds) {}

  public PastEvacuations {
    guests = Map.copyOf(guests);
  }

  /** Whether the guest may leave that node. A retry is always allowed. */
  public boolean allows(ServiceId sid, NodeName node) {
    return isRetry(sid, node) || of(sid).size() < IN_A_ROW_MAX;
  }

  private boolean isRetry(ServiceId sid, NodeName node) {
    return !of(sid).isEmpty() && of(sid).getLast().node().equals(node);
  }

  private List<Departure> of(ServiceId sid) {
    return guests.getOrDefault(sid, List.of());
  }

  /** With these guests leaving these nodes now, and without what has expired. */
  public PastEvacuations step(Map<ServiceId, NodeName> leaving, long nowSeconds) {
    Map<ServiceId, List<Departure>> next = new HashMap<>(guests);
    leaving.forEach((sid, node) -> {
      if (!isRetry(sid, node)) {
        next.put(
            sid,
            Stream.concat(of(sid).stream(), Stream.of(new Departure(node, nowSeconds))).toList());
      }
    });
    next.replaceAll((_, its) ->
        its.stream().filter(one -> Math.abs(nowSeconds - one.seconds()) < WINDOW_SECONDS).toList());
    next.values().removeIf(List::isEmpty);
    return new PastEvacuations(next);
  }

  /** After an administrator has moved the guest. */
  public PastEvacuations without(ServiceId sid) {
    Map<ServiceId, List<Departure>> others = new HashMap<>(guests);
    others.remove(sid);
    return new PastEvacuations(others);
  }

  /** Reads the field for the services that still exist, and skips what is damaged. */
  public static PastEvacuations of(ManagerStatus status) {
    Map<ServiceId, List<Departure>> all = new HashMap<>();
    if (status.extra().get(FIELD) instanceof Map<?, ?> field) {
      for (ServiceId sid : status.services().keySet()) {
        if (field.get(sid.toString()) instanceof List<?> its) {
          all.put(sid, its.stream().flatMap(one -> departure(one).stream()).toList());
        }
      }
    }
    return new PastEvacuations(all);
  }

  private static Optional<Departure> departure(@Nullable Object value) {
    return value instanceof List<?> pair && pair.size() == 2
        ? NodeName.of(String.valueOf(pair.getFirst()))
            .map(node -> new Departure(node, NodeFailures.number(pair.getLast())))
        : Optional.empty();
  }

  /** The value of the field. */
  public Map<String, Object> field() {
    Map<String, Object> field = new TreeMap<>();
    guests.forEach((sid, its) ->
        field.put(
            sid.toString(),
            its.stream().map(one -> List.of(one.node().value(), one.seconds())).toList()));
    return field;
  }
}
