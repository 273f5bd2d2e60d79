package org.quorate.clusterfs.machine;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.wire.Heartbeat;

/**
 * Tells from their heartbeats whether the other members can make changes without this one. A member
 * of 0.3.0 or pmxcfs sends none, and so never counts.
 */
final class WorkingMembers {
  /** Each other member's last heartbeat; an entry ends with its membership. */
  private final Map<Member, Heartbeat> reports = new HashMap<>();

  /**
   * Whether no daemon or node has come or gone since this node was last in an open epoch. Only then
   * is a member that does not report its state taken to work.
   */
  private boolean undisturbed;

  void heartbeat(Member sender, Heartbeat said) {
    reports.put(sender, said);
  }

  /** Handles the members of the acknowledgement group; none if this process is not in it. */
  void ackMembers(List<Member> members) {
    reports.keySet().retainAll(members);
    undisturbed = false;
  }

  /** This node is in an open epoch. */
  void inEpoch() {
    undisturbed = true;
  }

  /** Whether the members that work, and are not silent, have quorum. */
  boolean suffice(Votes votes, Predicate<Member> silent) {
    List<Integer> nodeids =
        reports.entrySet().stream()
            .filter(report -> !silent.test(report.getKey()) && works(report.getValue()))
            .map(report -> report.getKey().nodeid())
            .toList();
    return votes.isMajority(nodeids)
        || (votes.witness() > 0 && !nodeids.isEmpty() && votes.suffice(nodeids));
  }

  private boolean works(Heartbeat said) {
    return said.working().orElse(undisturbed && said.diskMillis() < Stalls.TRANSACTION_MAX_MILLIS);
  }
}
