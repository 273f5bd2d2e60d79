package org.quorate.simulator.ha.invariant;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.HaEvent;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/**
 * A guest without rules whose node fails moves to another site only when no node of its own site is
 * left that has the guests' storage and is not avoided as impaired. A guest that was migrated for
 * maintenance may return.
 */
public final class StaysAtItsSite extends Invariant {
  @Override
  public void managed(World world, Witnesses.Management round) {
    for (HaEvent event : round.story()) {
      if (event.event().equals("recovery")
          && event.fields().get("service") instanceof ServiceId guest
          && event.fields().get("from") instanceof NodeName from
          && event.fields().get("to") instanceof NodeName to
          && world.rules.rules().stream().noneMatch(rule -> rule.resources().contains(guest))
          && !goesHome(round.before().services().get(guest), to)) {
        recovered(world, round, guest, from, to);
      }
    }
  }

  private static boolean goesHome(@Nullable ServiceRecord before, NodeName to) {
    return before != null && to.equals(before.maintenanceNode());
  }

  private void recovered(
      World world, Witnesses.Management round, ServiceId guest, NodeName from, NodeName to) {
    Sites sites = world.around.sites();
    List<NodeName> near =
        round.after().nodes().entrySet().stream()
            .filter(node -> node.getValue() == NodeState.ONLINE)
            .map(Map.Entry::getKey)
            .filter(node -> sites.together(from, node))
            .filter(node -> node.equals(to) || !world.node(node).mayLackStorage())
            .filter(node ->
                node.equals(to)
                    || !Placements.mayBeAvoided(world, round.before(), guest, world.node(node)))
            .toList();
    if (!near.isEmpty()) {
      check(
          near.contains(to),
          () -> guest + " moved from " + from + " to " + to + " although " + near + " are closer");
    }
  }
}
