package org.quorate.clusterfs.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Revision;

class AbsenteesTest {
  private static final Member SELF = new Member(1, 10);
  private static final Member PEER = new Member(2, 20);
  private static final List<Member> BOTH = List.of(SELF, PEER);

  private final Absentees absentees = new Absentees();

  private void together(Revision revision) {
    absentees.groupChanged(BOTH, List.of());
    absentees.roundBegins(BOTH, revision);
  }

  private boolean peerIsHarmless() {
    return absentees.isHarmless(2, Set.of(1, 2));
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
    assertThat(absentees.isHarmless(2, Set.of(1))).isFalse();
    absentees.epochOpened();
    assertThat(absentees.isHarmless(2, Set.of(1))).isTrue();
  }

  @Test
  void withoutAKnownEpochEveryNodeMayAct() {
    assertThat(absentees.isHarmless(2, Set.of())).isFalse();
  }
}
