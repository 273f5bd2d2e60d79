package org.quorate.clusterfs.epoch;

import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * A tree's rank in an election. What a majority may have acknowledged comes first, then what was
 * changed with lowered expected votes. An epoch without changes only breaks a tie.
 *
 * @param strong the last epoch that a majority opened; 0 without one, -1 without any epoch
 * @param held the last version of that epoch in this tree, or {@link #ALL}
 * @param changed the last weak epoch after it that has a change; 0 without one
 * @param last the last epoch of any kind
 */
record TreeRank(long strong, long held, long changed, long version, long last)
    implements Comparable<TreeRank> {
  /** The tree has every acknowledged change of the epoch, so a longer one has nothing to add. */
  private static final long ALL = Long.MAX_VALUE;

  private static final Comparator<TreeRank> ORDER =
      Comparator.comparingLong(TreeRank::strong)
          .thenComparingLong(TreeRank::held)
          .thenComparingLong(TreeRank::changed)
          .thenComparingLong(TreeRank::version)
          .thenComparingLong(TreeRank::last);

  static TreeRank of(EpochRecord record, long version) {
    List<Era> eras = record.eras();
    long changed = 0;
    long end = version;
    Set<Integer> successors = Set.of();
    for (Era era : eras.reversed()) {
      if (era.strong()) {
        boolean complete = changed != 0 && hasAllOf(era, successors);
        return new TreeRank(era.number(), complete ? ALL : end, changed, version, record.last());
      }
      if (changed == 0 && end > era.start()) {
        changed = era.number();
      }
      end = era.start();
      successors = era.nodeids();
    }
    return new TreeRank(eras.isEmpty() ? -1 : 0, 0, changed, version, record.last());
  }

  /**
   * Whether every acknowledgement of an era needed one of the nodes of the next, which took the
   * best of their trees. An era does not record each node's votes. Each has at least one, and no
   * single node is taken for a majority.
   */
  private static boolean hasAllOf(Era era, Set<Integer> successors) {
    long others = era.nodeids().stream().filter(node -> !successors.contains(node)).count();
    long shared = era.nodeids().size() - others;
    return shared > 0 && (others <= 1 || 2 * shared >= era.majorityOf());
  }

  @Override
  public int compareTo(TreeRank other) {
    return ORDER.compare(this, other);
  }
}
