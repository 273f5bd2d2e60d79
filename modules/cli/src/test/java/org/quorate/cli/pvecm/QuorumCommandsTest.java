package org.quorate.cli.pvecm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.corosync.quorum.VoteInfo;
import org.quorate.model.InvalidInput;

/** The messages of {@code pvecm expected}. */
class QuorumCommandsTest {
  @Test
  void aRefusalNamesTheVotesThatArePresent() {
    VoteInfo threeOfFour =
        new VoteInfo(1, VoteInfo.NodeState.MEMBER, 1, 4, 4, 3, 3, Set.of(), 0, "");
    assertThat(QuorumCommands.withVotesPresent(new InvalidInput("refused"), threeOfFour))
        .hasMessage("refused. Votes present: 3");
  }
}
