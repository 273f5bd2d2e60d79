package org.quorate.corosync.conf;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.quorate.model.NodeName;

/**
 * The votes of a cluster, counted as votequorum(5) does.
 *
 * @param nodes the votes of each configured node
 * @param witness the votes of the quorum device; 0 without one
 * @param quorum the votes that a partition needs
 */
public record Votes(Map<NodeName, Integer> nodes, int witness, int quorum) {
  /** The status value in which a node publishes whether its quorum device votes: 1 or 0. */
  public static final String WITNESS_KEY = "qdevice-vote";

  public Votes {
    nodes = Map.copyOf(nodes);
  }

  /**
   * Counts the votes of a configuration.
   *
   * @throws org.quorate.model.InvalidInput if the node list cannot be read
   */
  public static Votes of(CorosyncConf conf) {
    Map<NodeName, Integer> nodes = new HashMap<>();
    conf.nodes().forEach(node -> nodes.put(node.name(), node.votes()));
    ConfSettings settings = ConfSettings.of(conf.text()).section("quorum");
    int witness = conf.deviceVotes();
    int all = nodes.values().stream().mapToInt(Integer::intValue).sum() + witness;
    int configured = settings.number("expected_votes", 0);
    boolean twoNode = settings.flag("two_node") && nodes.size() <= 2 && witness == 0;
    return new Votes(nodes, witness, twoNode ? 1 : majority(configured > 0 ? configured : all));
  }

  /** One vote for each node, and no quorum device. */
  public static Votes oneEach(Collection<NodeName> names) {
    Map<NodeName, Integer> nodes = new HashMap<>();
    names.forEach(name -> nodes.put(name, 1));
    return new Votes(nodes, 0, majority(nodes.size()));
  }

  /** The votes after 'pvecm expected' has lowered the expected votes to those of these nodes. */
  public Votes expectingOnly(Collection<NodeName> present) {
    return new Votes(nodes, witness, majority(count(present, false)));
  }

  /** The votes of a partition; nodes that are not configured have none. */
  public int count(Collection<NodeName> present, boolean withWitness) {
    return present.stream().mapToInt(name -> nodes.getOrDefault(name, 0)).sum()
        + (withWitness ? witness : 0);
  }

  /** Whether a partition of these nodes has quorum. */
  public boolean isQuorate(Collection<NodeName> present, boolean withWitness) {
    return count(present, withWitness) >= quorum;
  }

  private static int majority(int expected) {
    return expected / 2 + 1;
  }
}
