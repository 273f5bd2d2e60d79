package org.quorate.ha.placement;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * What in a guest's configuration keeps it from running on other nodes.
 *
 * @param home the node that has its configuration
 */
public record HostConstraints(NodeName home, List<Tie> ties) {
  /**
   * One disk or device.
   *
   * @param what as {@code its disk scsi0 is on 'tank'}
   * @param nodes that have it beside {@code home}; empty = none
   */
  public record Tie(Message what, Set<NodeName> nodes) {
    public Tie {
      nodes = Set.copyOf(nodes);
    }
  }

  public HostConstraints {
    ties = List.copyOf(ties);
  }

  /** Why the guest cannot run on the node; empty when it can. */
  public Optional<Message> barrier(NodeName node) {
    return node.equals(home)
        ? Optional.empty()
        : pin()
            .or(() ->
                ties.stream()
                    .filter(tie -> !tie.nodes().contains(node))
                    .findFirst()
                    .map(tie ->
                        Message.of(
                            "placement.missing-on-node",
                            "{what}, which {node} does not have",
                            tie.what(),
                            node)));
  }

  /** Why the guest cannot run on any other node; empty when it can. */
  public Optional<Message> pin() {
    return ties.stream()
        .filter(tie -> tie.nodes().stream().allMatch(home::equals))
        .findFirst()
        .map(tie ->
            Message.of(
                "placement.only-on-node", "{what}, which only {node} has", tie.what(), home));
  }
}
