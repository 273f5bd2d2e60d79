package org.quorate.clusterfs.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Revision;

class AbsenteesTest {
  private static final Member SELF = new Member(1, 10);
  private static final Member PEER = new Member(2, 20);
  private static final List<Member> BOTH = List.of(SELF, PEER);

  private final Absentees absentees = new Absentees(Rules.ALL);

  private void together(Revision revision) {
    absentees.groupChanged(BOTH, List.of());
    absentees.roundBegins(BOTH, revision);
  }

  private boolean peerIsHarmless() {
    return absentees.isHarmless(2, false);
  }

  @Test
  void aProcessThatLeftIsHarmlessUntilItsNodeJoinsAgain() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    assertThat(peerIsHarmless()).isTrue();
    absentees.groupChanged(List.of(SELF, new Member(2, 21)), List.of());
    assertThat(peerIsHarmless()).isFalse();
  }

  @Test
  void aProcessThatLeavesAgainBeforeItsRoundIsCompleteIsHarmlessAgain() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    absentees.groupChanged(BOTH, List.of());
    assertThat(peerIsHarmless()).isFalse();
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    assertThat(peerIsHarmless()).isTrue();
  }

  @Test
  void aProcessWithTheSamePidAfterAChangeOfTheRingMayBeOf030() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    absentees.ringChanged();
    absentees.groupChanged(BOTH, List.of());
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    assertThat(peerIsHarmless()).isFalse();
  }

  @Test
  void aProcessOf030MayContinueAfterItHasLeft() {
    together(Revision.OF_0_3_0);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    assertThat(peerIsHarmless()).isFalse();
  }

  @Test
  void aNodeThatLeftTheRingMustNotBeCountedUntilAnEpochHasOpened() {
    together(Revision.CURRENT);
    absentees.cannotContinue(PEER);
    assertThat(peerIsHarmless()).isTrue();
    absentees.groupChanged(List.of(SELF), List.of());
    assertThat(peerIsHarmless()).isFalse();
    assertThat(absentees.isHarmless(2, true)).isFalse();
    absentees.epochOpened();
    assertThat(absentees.isHarmless(2, true)).isTrue();
  }

  @Test
  void aCountFromTheNewRingExcusesOnlyANodeThatWasNotInTheLastEpoch() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of());
    assertThat(absentees.isRecountDue(7)).as("it may have been sent in the old ring").isFalse();
    assertThat(absentees.isRecountDue(7)).isTrue();
    absentees.counted(6);
    assertThat(absentees.isHarmless(2, true)).isFalse();

    absentees.counted(7);

    assertThat(absentees.isHarmless(2, true)).isTrue();
    assertThat(peerIsHarmless()).isFalse();
  }

  @Test
  void aNodeThatLeavesTheRingAgainVoidsTheRecount() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of());
    assertThat(List.of(absentees.isRecountDue(7), absentees.isRecountDue(7))).contains(true);
    absentees.groupChanged(BOTH, List.of());
    absentees.groupChanged(List.of(SELF), List.of());

    absentees.counted(7);

    assertThat(absentees.isHarmless(2, true)).isFalse();
  }

  @Test
  void aNodeThatLeftMayHaveJoinedOthersWhileThisOneWasInAnotherRing() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    absentees.ringChanged();
    assertThat(peerIsHarmless()).isFalse();
  }

  @Test
  void aNodeThatReturnedToTheRingMayHaveChangesThatThisOneLacks() {
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of());
    together(Revision.CURRENT);
    absentees.groupChanged(List.of(SELF), List.of(PEER));
    assertThat(peerIsHarmless()).isFalse();
  }
}
