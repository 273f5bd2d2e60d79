package org.quorate.guest.bulk.action;

import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /** Each guest, with the node that was last asked to handle it. */
  private final Map<VmId, NodeName> asked;

  /** The guests for which that node has reported a result, and no failure since. */
  private final Set<VmId> handled = ConcurrentHashMap.newKeySet();

  public MovedGuests(Map<VmId, NodeName> selected) {
    asked = new ConcurrentHashMap<>(selected);
  }

  /** Reads a line of a node's task. */
  public void read(String line) {
    BulkResult.guestOf(line).ifPresent(handled::add);
    BulkOutcome.failedIn(line).forEach(handled::remove);
  }

  /** Whether the node's task has failed only because guests have left the node. */
  public boolean excuse(NodeName node, Map<VmId, NodeName> places) {
    List<VmId> open =
        asked.keySet().stream()
            .filter(vmid -> node.equals(asked.get(vmid)) && !handled.contains(vmid))
            .toList();
    return !open.isEmpty() && open.stream().noneMatch(vmid -> node.equals(places.get(vmid)));
  }

  /** Those that are on another node now, which the caller asks next. */
  public SortedMap<VmId, NodeName> missed(Map<VmId, NodeName> places) {
    SortedMap<VmId, NodeName> missed = new TreeMap<>(places);
    missed.keySet().removeAll(handled);
    missed
        .entrySet()
        .removeIf(now -> asked.getOrDefault(now.getKey(), now.getValue()).equals(now.getValue()));
    asked.putAll(missed);
    return missed;
  }
}
