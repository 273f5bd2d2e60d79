package org.quorate.clusterfs.epoch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Index;
import org.quorate.clusterfs.wire.Revision;

/**
 * The election of the member whose tree all members of a round adopt. Pure; every member computes
 * the same result.
 *
 * @param leader the member with the tree
 * @param index of that tree
 * @param synced the members that already have the same tree
 * @param foreign the members that sent no epoch history
 * @param past each member's epoch history, if all sent one; the round then uses epochs
 * @param revision the rules that all members know
 */
public record Election(
    Member leader,
    Index index,
    Set<Member> synced,
    Set<Member> foreign,
    Optional<SortedMap<Member, EpochState>> past,
    Revision revision) {

  /** Latest version, then latest mtime; the first wins a tie (section 6). */
  private static final Comparator<Index> BY_VERSION =
      Comparator.comparing(Index::version, Long::compareUnsigned).thenComparing(Index::mtime);

  /**
   * @param said the epoch histories that members sent
   * @param byEpoch false = always elect by version and mtime, as pmxcfs does
   * @param revision the rules that all members know
   */
  public static Election of(
      SortedMap<Member, Index> indexes,
      Map<Member, byte[]> said,
      boolean byEpoch,
      Revision revision) {
    Map<Member, EpochState> told = new HashMap<>();
    said.forEach(
        (member, payload) -> EpochState.parse(payload).ifPresent(past -> told.put(member, past)));
    Set<Member> foreign = new HashSet<>(indexes.keySet());
    foreign.removeAll(told.keySet());
    boolean pure = foreign.isEmpty();
    boolean comparable =
        byEpoch && pure && told.values().stream().allMatch(past -> past.record().comparable());
    Comparator<Member> byPast =
        switch (revision) {
          case OF_0_3_0 -> Comparator.comparing(member -> past(told, member), EpochRecord.BY_EPOCH);
          case OF_0_4_0 ->
              Comparator.comparing(
                  member -> TreeRank.of(past(told, member), index(indexes, member).version()));
        };
    Member best = indexes.firstKey();
    for (Member member : indexes.keySet()) {
      int order = comparable ? byPast.compare(member, best) : 0;
      if (order == 0) {
        order = BY_VERSION.compare(index(indexes, member), index(indexes, best));
      }
      if (order == 0 && comparable && revision != Revision.OF_0_3_0) {
        // Only the leader's continuity lets the members act on a quorum device's vote.
        order = Boolean.compare(isUnbroken(told, member), isUnbroken(told, best));
      }
      if (order > 0) {
        best = member;
      }
    }
    Set<Member> synced = new HashSet<>();
    for (Member member : indexes.keySet()) {
      if (index(indexes, member).equals(index(indexes, best))) {
        synced.add(member);
      }
    }
    return new Election(
        best,
        index(indexes, best),
        synced,
        foreign,
        pure ? Optional.of(new TreeMap<>(told)) : Optional.empty(),
        revision);
  }

  private static Index index(Map<Member, Index> indexes, Member member) {
    Index index = indexes.get(member);
    if (index == null) {
      throw new IllegalStateException("a member without an index");
    }
    return index;
  }

  private static EpochRecord past(Map<Member, EpochState> told, Member member) {
    EpochState past = told.get(member);
    return past == null ? EpochRecord.UNKNOWN : past.record();
  }

  private static boolean isUnbroken(Map<Member, EpochState> told, Member member) {
    EpochState past = told.get(member);
    return past != null && past.unbroken();
  }
}
