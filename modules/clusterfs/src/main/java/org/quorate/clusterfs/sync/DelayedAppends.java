package org.quorate.clusterfs.sync;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.clusterfs.wire.AppendCounts;

/**
 * Appends that were sent in an earlier round. Their offset is stale, because others may have
 * appended since. Each member lists its own before its STATE, and they are applied at the current
 * end of the file. If a member sends no list (pmxcfs, Quorate 0.2.0), it applies them at their
 * offset, so all others must do the same.
 */
final class DelayedAppends {
  /** The counts of this process's appends, until a later or equal count is applied here. */
  private final TreeSet<Long> own = new TreeSet<>();

  /** The lists of the current round. */
  private final Map<Member, Set<Long>> listed = new HashMap<>();

  void sent(long count) {
    own.add(count);
  }

  /** A change of this process was applied here. Earlier ones are no longer in flight. */
  void applied(long count) {
    own.headSet(count, true).clear();
  }

  AppendCounts own() {
    return new AppendCounts(List.copyOf(own));
  }

  void list(Member member, AppendCounts appends) {
    listed.put(member, Set.copyOf(appends.counts()));
  }

  void forgetLists() {
    listed.clear();
  }

  /** Whether all members of the round apply this change at the current end of its file. */
  boolean includes(Queued change, int members) {
    return listed.size() == members
        && listed.getOrDefault(change.sender(), Set.of()).contains(change.message().count());
  }
}
