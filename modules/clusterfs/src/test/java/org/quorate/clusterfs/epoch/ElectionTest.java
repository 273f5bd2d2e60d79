package org.quorate.clusterfs.epoch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Digest;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Index;
import org.quorate.clusterfs.wire.Index.IndexEntry;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.RoundId;

class ElectionTest {
  private static final Member ONE = new Member(1, 10);
  private static final Member TWO = new Member(2, 20);
  private static final Member THREE = new Member(3, 30);

  private final SortedMap<Member, Index> indexes = new TreeMap<>();
  private final Map<Member, byte[]> pasts = new HashMap<>();

  private void member(Member member, long version, long mtime) {
    List<IndexEntry> root = List.of(new IndexEntry(0, new Digest(new byte[32])));
    indexes.put(member, new Index(version, 0, 1, mtime, root));
  }

  private void member(Member member, EpochRecord record, long version, long mtime) {
    member(member, version, mtime);
    pasts.put(member, new EpochState(record, true).encode());
  }

  private static EpochRecord past(long number, boolean strong) {
    Era era =
        new Era(number, strong ? 3 : 0, new RoundId((int) number, 1, 1, 1), 1, new TreeSet<>());
    return new EpochRecord(number, false, List.of(era));
  }

  @Test
  void theLaterEpochLeadsThoughItsVersionIsLower() {
    member(ONE, past(4, true), 200, 9);
    member(TWO, past(5, true), 150, 5);
    member(THREE, past(5, true), 151, 4);
    assertThat(Election.of(indexes, pasts, true, Revision.CURRENT).leader()).isEqualTo(THREE);
    assertThat(Election.of(indexes, pasts, false, Revision.CURRENT).leader())
        .as("without epochs")
        .isEqualTo(ONE);
  }

  /** Epoch 4 of a majority of three votes with these nodes, then a weak epoch of node 2. */
  private static EpochRecord weakAfter(int nodes, long number, long start) {
    TreeSet<Integer> ids = new TreeSet<>(List.of(1, 2, 3).subList(0, nodes));
    Era strong = new Era(4, 3, new RoundId(4, 1, 1, 1), 1, ids);
    Era weak = new Era(number, 0, new RoundId(5, 1, 1, 1), start, new TreeSet<>(List.of(2)));
    return new EpochRecord(number, false, List.of(strong, weak));
  }

  private Member leader(Revision revision) {
    return Election.of(indexes, pasts, true, revision).leader();
  }

  @Test
  void aWeakEpochThatMayLackAnAcknowledgedChangeLoses() {
    member(ONE, past(4, true), 12, 1);
    member(TWO, weakAfter(3, 5, 10), 50, 9);
    assertThat(leader(Revision.CURRENT)).isEqualTo(ONE);
    assertThat(leader(Revision.OF_0_3_0)).as("beside 0.3.0").isEqualTo(TWO);
  }

  @Test
  void nodesWithSeveralVotesMayHaveAcknowledgedWithoutTheWeakEpochsNode() {
    Era strong = new Era(4, 5, new RoundId(4, 1, 1, 1), 1, new TreeSet<>(List.of(1, 2, 3)));
    Era weak = weakAfter(3, 5, 10).eras().getLast();
    member(ONE, new EpochRecord(4, false, List.of(strong)), 12, 1);
    member(TWO, new EpochRecord(5, false, List.of(strong, weak)), 10, 9);
    assertThat(leader(Revision.CURRENT)).isEqualTo(ONE);
  }

  @Test
  void aWeakEpochThatLacksNothingKeepsItsChanges() {
    member(ONE, past(4, true), 12, 9);
    member(TWO, weakAfter(3, 5, 12), 13, 1);
    assertThat(leader(Revision.CURRENT)).isEqualTo(TWO);
  }

  @Test
  void whatOnlyOneOfTwoNodesWithAQDeviceHasWasNotAcknowledgedAndLoses() {
    member(ONE, new EpochRecord(4, false, weakAfter(2, 5, 10).eras().subList(0, 1)), 12, 9);
    member(TWO, weakAfter(2, 5, 10), 11, 1);
    assertThat(leader(Revision.CURRENT)).isEqualTo(TWO);
  }

  @Test
  void anEmptyWeakEpochLosesAgainstOneWithChanges() {
    member(ONE, weakAfter(3, 9, 10), 10, 9);
    member(TWO, weakAfter(3, 5, 10), 11, 1);
    assertThat(leader(Revision.CURRENT)).isEqualTo(TWO);
  }

  @Test
  void ofEqualTreesOneThatMayContinueTheEpochLeads() {
    member(ONE, 10, 1);
    pasts.put(ONE, new EpochState(past(4, true), false).encode());
    member(TWO, past(4, true), 10, 1);
    member(THREE, past(4, true), 10, 1);
    assertThat(leader(Revision.CURRENT)).isEqualTo(TWO);
    assertThat(leader(Revision.OF_0_3_0)).as("beside 0.3.0").isEqualTo(ONE);
    member(ONE, 11, 1);
    assertThat(leader(Revision.CURRENT)).as("it has one more change").isEqualTo(ONE);
  }

  @Test
  void aFreshDatabaseLosesAgainstAnyEpoch() {
    member(ONE, EpochRecord.FRESH, 3, 1_800_000_000);
    member(TWO, past(1, true), 2, 5);
    assertThat(Election.of(indexes, pasts, true, Revision.CURRENT).leader()).isEqualTo(TWO);
  }

  @Test
  void aTreeThatPmxcfsWroteMakesVersionsDecide() {
    member(ONE, past(9, true), 100, 1);
    member(TWO, EpochRecord.UNKNOWN, 120, 1);
    Election election = Election.of(indexes, pasts, true, Revision.CURRENT);
    assertThat(election.leader()).isEqualTo(TWO);
    assertThat(election.past()).as("all know epochs").isPresent();
  }

  @Test
  void aMemberThatTellsNoPastMakesItARoundOfPmxcfs() {
    member(ONE, past(9, true), 100, 1);
    member(TWO, 101, 1);
    Election election = Election.of(indexes, pasts, true, Revision.CURRENT);
    assertThat(election.leader()).isEqualTo(TWO);
    assertThat(election.past()).isEmpty();
    assertThat(election.foreign()).containsExactly(TWO);
  }

  @Test
  void equalOnesAreLedByTheLaterMtimeThenTheLowestMember() {
    member(ONE, EpochRecord.FRESH, 3, 5);
    member(TWO, EpochRecord.FRESH, 3, 6);
    member(THREE, EpochRecord.FRESH, 3, 6);
    Election election = Election.of(indexes, pasts, true, Revision.CURRENT);
    assertThat(election.leader()).isEqualTo(TWO);
    assertThat(election.synced()).containsExactlyInAnyOrder(TWO, THREE);
  }
}
