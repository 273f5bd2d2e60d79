package org.quorate.simulator.clusterfs.world;

import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;

/** An item in the order of a ring. */
sealed interface Item {
  Group group();

  Member member();

  /** A process becomes a member; {@code connection} distinguishes its attempts. */
  record Join(Group group, Member member, long connection) implements Item {}

  record Leave(Group group, Member member) implements Item {}

  record Message(Group group, Member member, byte[] bytes) implements Item {}
}
