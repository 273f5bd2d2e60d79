package org.quorate.clusterfs.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.Votes;
import org.quorate.clusterfs.wire.Heartbeat;

class WorkingMembersTest {
  private static final Member TWO = new Member(2, 20);
  private static final Member THREE = new Member(3, 30);
  private static final Votes OF_THREE = Votes.oneEach(3, List.of(1, 2, 3));
  private static final Votes WITH_DEVICE = ofTwo(3, 2, 1);

  private final WorkingMembers others = new WorkingMembers();

  private static Votes ofTwo(int expected, int quorum, int witness) {
    return new Votes(expected, quorum, witness, expected, new TreeMap<>(Map.of(1, 1, 2, 1)));
  }

  private void reports(Member sender, boolean working) {
    byte[] sent = new Heartbeat(0, Optional.of(working)).encode();
    others.heartbeat(sender, Heartbeat.parse(sent).orElseThrow());
  }

  private boolean suffice(Votes votes) {
    return others.suffice(votes, _ -> false);
  }

  @Test
  void aMemberThatIsSilentRefusesChangesOrHasLeftDoesNotCount() {
    reports(TWO, true);
    reports(THREE, true);
    assertThat(suffice(OF_THREE)).isTrue();
    assertThat(others.suffice(OF_THREE, THREE::equals)).isFalse();

    reports(THREE, false);
    assertThat(suffice(OF_THREE)).isFalse();

    reports(THREE, true);
    others.ackMembers(List.of(TWO));
    assertThat(suffice(OF_THREE)).isFalse();
  }

  @Test
  void oneOfTwoNodesSufficesOnlyWithTheDevicesVote() {
    reports(TWO, true);

    assertThat(suffice(WITH_DEVICE)).isTrue();
    assertThat(suffice(ofTwo(3, 2, 0))).as("the device does not vote").isFalse();
    assertThat(suffice(ofTwo(2, 2, 0))).as("no device").isFalse();
    assertThat(suffice(ofTwo(2, 1, 0))).as("two_node").isFalse();
  }

  @Test
  void aMemberOfThePreviewCountsUntilADaemonComesOrGoes() {
    byte[] sent = HexFormat.of().parseHex("02000000" + "0500000000000000");
    others.inEpoch();
    others.heartbeat(TWO, Heartbeat.parse(sent).orElseThrow());
    assertThat(suffice(WITH_DEVICE)).isTrue();

    others.ackMembers(List.of(TWO));
    assertThat(suffice(WITH_DEVICE)).isFalse();
    assertThat(new Heartbeat(5, Optional.of(true)).encode()).as("what it reads").startsWith(sent);
  }
}
