package org.quorate.simulator.ha.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Tree;
import org.quorate.simulator.ha.world.World;

/**
 * Every status and every recovery that a node applies comes from the holder of the manager lock at
 * that place in the order. And at most one node acts as master, including partitioned and paused
 * nodes.
 */
public final class OneManager extends Invariant {
  @Override
  public void after(World world) {
    int masters = 0;
    for (SimNode node : world.nodes()) {
      masters += node.isMaster() ? 1 : 0;
    }
    if (masters > 0) {
      check(masters == 1, () -> "concurrent masters: " + names(world));
    }
  }

  @Override
  public void applied(NodeName by, Tree.Write write, Optional<NodeName> holder) {
    check(
        holder.equals(Optional.of(by)),
        () ->
            "%s of %s took effect while the manager lock was held by %s"
                .formatted(
                    write.getClass().getSimpleName(),
                    by,
                    holder.map(NodeName::value).orElse("nobody")));
  }

  private static List<NodeName> names(World world) {
    List<NodeName> names = new ArrayList<>();
    for (SimNode node : world.nodes()) {
      if (node.isMaster()) {
        names.add(node.name);
      }
    }
    return names;
  }
}
