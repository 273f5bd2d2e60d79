package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;

class StalledMembersTest {
  private static final Member SELF = new Member(1, 10);
  private static final Member TWO = new Member(2, 20);
  private static final Member THREE = new Member(3, 30);
  private static final List<Member> ALL = List.of(SELF, TWO, THREE);
  private static final Votes VOTES = Votes.oneEach(3, List.of(1, 2, 3));

  private final StalledMembers stalled = new StalledMembers(SELF);

  @BeforeEach
  void join() {
    stalled.ackMembers(ALL);
  }

  private void seconds(int count, Member... beating) {
    for (int i = 0; i < count; i++) {
      List.of(beating).forEach(stalled::heartbeat);
    }
  }

  private List<Member> found(boolean overdue) {
    return stalled.among(ALL, _ -> overdue, VOTES);
  }

  @Test
  void aMemberHasStalledWhenItMissesFourHeartbeats() {
    seconds(1, SELF, TWO, THREE);
    seconds(3, SELF, TWO);
    assertThat(found(false)).isEmpty();
    seconds(1, SELF, TWO);
    assertThat(found(false)).containsExactly(THREE);
    stalled.roundBegins(ALL, List.of(TWO));
    assertThat(found(false)).as("in the next round").containsExactly(THREE);
    stalled.roundBegins(ALL, List.of(THREE));
    assertThat(found(false)).as("after it has rejoined").isEmpty();
  }

  @Test
  void anyMessageIsASignOfLife() {
    seconds(1, SELF, TWO, THREE);
    seconds(9, SELF, TWO);
    stalled.spoke(THREE);
    assertThat(found(false)).isEmpty();
  }

  @Test
  void aMemberOfAnEarlierReleaseIsExcludedOnlyIfItHoldsUpARound() {
    seconds(9, SELF, TWO);
    assertThat(found(false)).isEmpty();
    stalled.roundBegins(ALL, List.of());
    assertThat(found(true)).isEmpty();
    seconds(4, SELF, TWO);
    assertThat(found(true)).containsExactly(THREE);
  }

  @Test
  void nobodyIsExcludedIfARemainingMemberWouldNotUnderstandIt() {
    seconds(1, SELF, THREE);
    seconds(9, SELF);
    assertThat(found(false)).isEmpty();
  }

  @Test
  void theQuorumDevicesVoteExcludesOnlyAMemberThatHasLapsed() {
    List<Member> both = List.of(SELF, TWO);
    Votes votes = new Votes(3, 2, 1, 3, new TreeMap<>(Map.of(1, 1, 2, 1)));
    seconds(1, SELF, TWO);
    seconds(8, SELF);
    assertThat(stalled.among(both, _ -> true, votes)).isEmpty();
    seconds(1, SELF);
    assertThat(stalled.among(both, _ -> true, votes)).containsExactly(TWO);
    assertThat(stalled.among(both, _ -> true, new Votes(3, 2, 0, 3, votes.nodes())))
        .as("while the device casts no vote")
        .isEmpty();
  }
}
