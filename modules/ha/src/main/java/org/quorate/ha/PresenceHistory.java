package org.quorate.ha;

import java.util.Map;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * What a node has observed of the others over time, whether or not it was the master then.
 *
 * @param absentSinceMs since when each node that is not up has been missing, on this node's
 *     monotonic clock
 * @param unresponsive nodes whose LRM has work and does not keep its lock, although they were
 *     members; they stay so until it does
 */
public record PresenceHistory(Map<NodeName, Long> absentSinceMs, Set<NodeName> unresponsive) {
  /** Nothing was observed. */
  public static final PresenceHistory UNKNOWN = new PresenceHistory(Map.of(), Set.of());

  public PresenceHistory {
    absentSinceMs = Map.copyOf(absentSinceMs);
    unresponsive = Set.copyOf(unresponsive);
  }
}
