package org.quorate.clusterfs.cpg;

import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.ClusterNode;
import org.quorate.clusterfs.DeviceLink;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;

/**
 * The receiver of Corosync's events. It is called from several threads of this package, each of
 * which may block until the event is accepted. {@code connection} is the number passed to the join,
 * which identifies the events of a connection that has since been left.
 */
public interface GroupEvents {
  /** A message; it may stay queued until {@link #drained} or the next other event. */
  void delivered(Group group, long connection, Member sender, byte[] message);

  /**
   * The group has no more messages at the moment. The receiver may use the calling thread to
   * process those it has queued.
   */
  void drained(Group group);

  /**
   * @param departed those that left the group or died, while their node stayed in the ring
   */
  void membership(
      Group group,
      long connection,
      List<Member> members,
      List<Member> joined,
      List<Member> departed);

  void lost(Group group, long connection, String why);

  /** A message was definitely not sent: Corosync was busy for 10 s. */
  void notSent(Group group, long connection, byte[] message);

  void quorum(boolean quorate, Set<Integer> members);

  /**
   * Corosync's current votes; reported after every {@link #quorum}, and on change.
   *
   * @param asked the last request before they were read; see {@link CorosyncConnections#readVotes}
   */
  void votes(Votes votes, long asked, DeviceLink link);

  void nodes(String clusterName, long configVersion, List<ClusterNode> nodes);
}
