package org.quorate.health.incident;

import java.util.List;

/**
 * A time without quorum, as one node saw it. Times are milliseconds since 1970.
 *
 * @param witness the node that saw it
 * @param regainedMs 0 while it lasts
 * @param failed the nodes that had left without notice
 * @param guests those that ran on the failed nodes, and the HA guests of the remaining nodes
 */
public record QuorumOutage(
    String witness,
    long lostMs,
    long regainedMs,
    List<String> failed,
    List<Incident.AffectedGuest> guests) {
  public QuorumOutage {
    failed = List.copyOf(failed);
    guests = List.copyOf(guests);
  }
}
