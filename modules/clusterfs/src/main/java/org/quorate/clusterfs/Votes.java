package org.quorate.clusterfs;

import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The votes as corosync currently counts them (votequorum(5)).
 *
 * @param expected votes of all nodes and the quorum device; {@code pvecm expected} may lower it
 * @param quorum the votes required for quorum
 * @param witness votes that the quorum device currently casts for this partition, 0 without one
 * @param configured the configured votes of all nodes and the quorum device
 * @param nodes votes of each member node
 */
public record Votes(
    int expected, int quorum, int witness, int configured, SortedMap<Integer, Integer> nodes) {
  public Votes {
    nodes = new TreeMap<>(nodes);
  }

  /** A cluster of nodes with one vote each and no quorum device. */
  public static Votes oneEach(int configured, Collection<Integer> members) {
    SortedMap<Integer, Integer> nodes = new TreeMap<>();
    members.forEach(nodeid -> nodes.put(nodeid, 1));
    return new Votes(configured, configured / 2 + 1, 0, configured, nodes);
  }

  /** The same count without the effect of {@code pvecm expected}. */
  public Votes unlowered() {
    return expected < configured
        ? new Votes(configured, configured / 2 + 1, witness, configured, nodes)
        : this;
  }

  /** The votes of these nodes; a node that is not a member has none. */
  public int of(Collection<Integer> nodeids) {
    int votes = 0;
    for (Map.Entry<Integer, Integer> node : nodes.entrySet()) {
      votes += nodeids.contains(node.getKey()) ? node.getValue() : 0;
    }
    return votes;
  }

  /** Whether these nodes, which all store data, hold more than half of all votes. */
  public boolean isMajority(Collection<Integer> nodeids) {
    return 2 * of(nodeids) > expected;
  }

  /**
   * Like {@link #isMajority}, but against the configured votes, even if the expected votes were
   * lowered.
   */
  public boolean isMajorityOfConfigured(Collection<Integer> nodeids) {
    return 2 * of(nodeids) > Math.max(configured, expected);
  }

  /** Whether these nodes have quorum, counting the quorum device. */
  public boolean suffice(Collection<Integer> nodeids) {
    return of(nodeids) + witness >= quorum;
  }
}
