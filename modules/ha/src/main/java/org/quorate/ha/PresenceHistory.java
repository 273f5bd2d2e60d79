package org.quorate.ha;

import java.util.Map;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * A node's observations of the other nodes over time, including periods in which it was not the
 * master.
 *
 * @param absentSinceMs since when each node that is not up has been missing, on this node's
 *     monotonic clock
 * @param unresponsive nodes whose LRM has work but did not keep its lock while the node was a
 *     member; they stay unresponsive until the LRM keeps it again
 */
public record PresenceHistory(Map<NodeName, Long> absentSinceMs, Set<NodeName> unresponsive) {
  /** Nothing was observed. */
  public static final PresenceHistory UNKNOWN = new PresenceHistory(Map.of(), Set.of());

  public PresenceHistory {
    absentSinceMs = Map.copyOf(absentSinceMs);
    unresponsive = Set.copyOf(unresponsive);
  }
}
