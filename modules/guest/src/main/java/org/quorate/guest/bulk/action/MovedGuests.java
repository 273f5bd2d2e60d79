package org.quorate.guest.bulk.action;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Finds the guests that a cluster-wide action has missed, because they moved between the nodes'
 * tasks. It reads their results from the logs, which is all that a node of 0.3.0 reports.
 */
public final class MovedGuests {

  /** The guests without a result, each with the node that was last asked to handle it. */
  private final Map<VmId, NodeName> expected;

  public MovedGuests(Map<VmId, NodeName> selected) {
    expected = new ConcurrentHashMap<>(selected);
  }

  /** Reads a line of a node's task. */
  public void read(String line) {
    BulkResult.guestOf(line).ifPresent(expected::remove);
  }

  /** Whether a guest that the node was asked to handle has no result, and has not moved. */
  public boolean lacksResult(NodeName node, Map<VmId, NodeName> places) {
    return expected.entrySet().stream()
        .anyMatch(one -> one.getValue().equals(node) && node.equals(places.get(one.getKey())));
  }

  /** Those that are on another node now, which the caller asks next. */
  public SortedMap<VmId, NodeName> missed(Map<VmId, NodeName> places) {
    SortedMap<VmId, NodeName> missed = new TreeMap<>(places);
    missed
        .entrySet()
        .removeIf(
            now -> expected.getOrDefault(now.getKey(), now.getValue()).equals(now.getValue()));
    expected.putAll(missed);
    return missed;
  }
}
