package org.quorate.corosync.status;

import java.util.Comparator;
import java.util.List;
import org.quorate.corosync.quorum.VoteFlag;
import org.quorate.corosync.quorum.VoteInfo;
import org.quorate.corosync.quorum.VoteQuorum;

/**
 * Explains why a cluster is or is not quorate, and how many more simultaneous node failures it
 * tolerates. No line resembles a line of {@link StatusText}, because scripts search for those.
 */
public final class FailureText {
  private FailureText() {}

  /** A section of its own, with its title. */
  public static String of(ClusterStatus status) {
    return "\nFailures\n--------\n" + why(status) + "\n" + (quorate(status) ? more(status) : "");
  }

  /**
   * How many more arbitrary nodes may fail at once.
   *
   * @param witness whether the quorum device keeps voting
   */
  static int bearable(ClusterStatus status, boolean witness) {
    List<Integer> nodes =
        status.members().stream()
            .filter(member -> member.nodeId() != VoteQuorum.DEVICE_NODE_ID)
            .map(ClusterStatus.Member::votes)
            .sorted(Comparator.reverseOrder())
            .toList();
    int votes = nodes.stream().mapToInt(Integer::intValue).sum();
    votes += witness ? witnessVotes(status) : 0;
    int failed = -1;
    while (votes >= status.votes().quorum() && failed < nodes.size() - 1) {
      failed++;
      votes -= nodes.get(failed);
    }
    return failed;
  }

  private static boolean quorate(ClusterStatus status) {
    return status.quorum().quorate();
  }

  private static int witnessVotes(ClusterStatus status) {
    return status.members().stream()
        .filter(member -> member.nodeId() == VoteQuorum.DEVICE_NODE_ID)
        .mapToInt(ClusterStatus.Member::votes)
        .sum();
  }

  private static String why(ClusterStatus status) {
    VoteInfo votes = status.votes();
    String counted =
        votes.totalVotes()
            + " of "
            + votes.highestExpected()
            + " votes "
            + (votes.totalVotes() == 1 ? "is" : "are")
            + " present, "
            + votes.quorum()
            + (votes.quorum() == 1 ? " is" : " are")
            + " needed";
    String missing =
        status.absent().isEmpty() ? "" : " Missing: " + String.join(", ", status.absent()) + ".";
    if (quorate(status)) {
      return counted + ": the cluster is quorate." + missing;
    }
    return votes.totalVotes() >= votes.quorum() && votes.has(VoteFlag.WAIT_FOR_ALL)
        ? counted
            + ", but after a start the cluster waits until all nodes have joined (wait_for_all)."
            + missing
        : counted + ": the cluster configuration is read-only." + missing;
  }

  private static String more(ClusterStatus status) {
    int bearable = bearable(status, true);
    String bears = "The cluster tolerates " + failures(bearable) + ".";
    if (witnessVotes(status) > 0) {
      int without = bearable(status, false);
      bears +=
          without < 0
              ? " It loses quorum if the QDevice fails."
              : " Without the QDevice it would tolerate " + failures(without) + ".";
    } else if (status.votes().has(VoteFlag.DEVICE_REGISTERED) && status.votes().deviceVotes() > 0) {
      bears += " The QDevice does not vote: see 'pvecm qdevice status'.";
    } else if (status.absent().isEmpty() && status.members().size() % 2 == 0) {
      bears += " With a QDevice it would tolerate one more: 'pvecm qdevice setup ADDRESS'.";
    }
    return bears + "\n";
  }

  private static String failures(int count) {
    return switch (count) {
      case 0 -> "no more node failures";
      case 1 -> "1 more node failure";
      default -> count + " more node failures";
    };
  }
}
