package org.quorate.ha.status;

import java.util.Map;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/**
 * A node's published report about guests that it cannot start.
 *
 * @param obstacles what keeps each guest from starting on this node, wherever the guest is now
 * @param waiting those of them that are to be started here
 * @param ready guests that wait on another node, and that this one could start
 * @param withoutLock this node's LRM has work but does not hold its lock, so it starts nothing
 */
public record StartReport(
    Map<ServiceId, Message> obstacles,
    Set<ServiceId> waiting,
    Set<ServiceId> ready,
    boolean withoutLock) {
  public static final StartReport EMPTY = new StartReport(Map.of(), Set.of(), Set.of(), false);

  public StartReport {
    obstacles = Map.copyOf(obstacles);
    waiting = Set.copyOf(waiting);
    ready = Set.copyOf(ready);
  }
}
