package org.quorate.corosync.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.corosync.quorum.QuorumState;
import org.quorate.corosync.quorum.RingId;
import org.quorate.corosync.quorum.VoteFlag;
import org.quorate.corosync.quorum.VoteInfo;

/** What {@code pvecm status} says of failures. */
class FailureTextTest {
  /**
   * A cluster of which some nodes are up.
   *
   * @param witness votes of the quorum device, 0 for none
   */
  private static ClusterStatus status(int nodes, int up, int witness, Set<VoteFlag> flags) {
    int expected = nodes + witness;
    int quorum = expected / 2 + 1;
    int here = up + witness;
    List<ClusterStatus.Member> members = new ArrayList<>();
    IntStream.rangeClosed(1, up)
        .forEach(id -> members.add(new ClusterStatus.Member(id, 1, "node" + id, "", id == 1, "")));
    if (witness > 0) {
      members.add(new ClusterStatus.Member(0, witness, "Qdevice", "Qdevice", false, ""));
    }
    return new ClusterStatus(
        "demo",
        3,
        "knet",
        true,
        LocalDateTime.of(2026, 1, 1, 12, 0),
        "corosync_votequorum",
        1,
        new QuorumState(
            here >= quorum && !flags.contains(VoteFlag.WAIT_FOR_ALL), new RingId(1, 1), List.of()),
        new VoteInfo(
            1, VoteInfo.NodeState.MEMBER, 1, expected, expected, here, quorum, flags, witness, ""),
        members,
        IntStream.rangeClosed(up + 1, nodes).mapToObj(id -> "node" + id).toList());
  }

  private static ClusterStatus whole(int nodes, int witness) {
    return status(nodes, nodes, witness, Set.of());
  }

  @ParameterizedTest
  @CsvSource({"2,0,1", "3,1,1", "4,1,2", "5,2,2", "6,2,3", "7,3,3"})
  void aClusterBearsWhatTheGuidesSay(int nodes, int alone, int withWitness) {
    assertThat(FailureText.bearable(whole(nodes, 0), true)).isEqualTo(alone);
    if (nodes % 2 == 0) {
      assertThat(FailureText.bearable(whole(nodes, 1), true)).isEqualTo(withWitness);
    }
  }

  @Test
  void itIsSaidInWords() {
    assertThat(FailureText.of(whole(3, 0)))
        .isEqualTo(
            """

            Failures
            --------
            3 of 3 votes are present, 2 are needed: the cluster is quorate.
            The cluster tolerates 1 more node failure.
            """);
    assertThat(FailureText.of(whole(2, 0)))
        .contains("tolerates no more node failures. With a QDevice it would tolerate one more");
    assertThat(FailureText.of(whole(2, 1)))
        .contains("1 more node failure. Without the QDevice it would tolerate no more node");
    assertThat(FailureText.of(status(2, 1, 1, Set.of())))
        .contains("It loses quorum if the QDevice fails.");
  }

  /** Corosync keeps a removed quorum device registered, without votes. */
  @Test
  void aRemovedWitnessIsNotMissed() {
    assertThat(FailureText.of(status(1, 1, 0, Set.of(VoteFlag.DEVICE_REGISTERED))))
        .contains("the cluster is quorate")
        .doesNotContain("does not vote");
  }

  @Test
  void withoutQuorumItSaysWhyAndWhoIsMissing() {
    assertThat(FailureText.of(status(3, 1, 0, Set.of())))
        .endsWith(
            "1 of 3 votes is present, 2 are needed: the cluster configuration is read-only."
                + " Missing: node2, node3.\n");
    assertThat(FailureText.of(status(3, 2, 0, EnumSet.of(VoteFlag.WAIT_FOR_ALL))))
        .contains("waits until all nodes have joined (wait_for_all). Missing: node3.");
  }
}
