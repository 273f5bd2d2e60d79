package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.NodeName;

/**
 * One Corosync membership and the messages ordered in it. Every member delivers the same sequence
 * at its own pace.
 *
 * @param id higher is later
 * @param formingMs how long its members waited for the witness
 */
record Ring(long id, Set<NodeName> members, boolean quorate, long formingMs, List<Message> row) {

  /** A write in flight. */
  record Message(NodeName sender, Tree.Write write, long number) {}

  static Ring of(long id, Set<NodeName> members, boolean quorate, long formingMs) {
    return new Ring(
        id,
        Collections.unmodifiableSet(new TreeSet<>(members)),
        quorate,
        formingMs,
        new ArrayList<>());
  }
}
