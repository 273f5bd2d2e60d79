package org.quorate.corosync.quorum;

import java.util.Set;

/**
 * One node's votes, and the cluster's as the local corosync counts them.
 *
 * @param nodeId the node that this describes; 0 is the quorum device
 * @param nodeVotes that node's votes
 * @param nodeExpected the expected votes configured on that node
 * @param highestExpected the highest expected votes of any member
 * @param totalVotes of the members
 * @param quorum the votes required for quorum
 * @param deviceVotes the quorum device's votes
 * @param deviceName empty without a quorum device
 */
public record VoteInfo(
    int nodeId,
    NodeState nodeState,
    int nodeVotes,
    int nodeExpected,
    int highestExpected,
    int totalVotes,
    int quorum,
    Set<VoteFlag> flags,
    int deviceVotes,
    String deviceName) {

  public VoteInfo {
    flags = Set.copyOf(flags);
  }

  /** What votequorum knows about the node. */
  public enum NodeState {
    MEMBER,
    DEAD,
    LEAVING,
    UNKNOWN;

    static NodeState of(int code) {
      return switch (code) {
        case 1 -> MEMBER;
        case 2 -> DEAD;
        case 3 -> LEAVING;
        default -> UNKNOWN;
      };
    }
  }

  public boolean has(VoteFlag flag) {
    return flags.contains(flag);
  }
}
