package org.quorate.simulator.ha.world;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.model.NodeName;

/**
 * One node's table of the value that each node last published under one key. It is in memory only,
 * so it is empty after a boot. A departed node's value stays until that node publishes again.
 */
final class StatusValues {
  private static final int DELIVERY_MAX_MS = 15;

  private final World world;
  private final SimNode self;

  /** Another node's table for the same key. */
  private final Function<SimNode, StatusValues> tableOf;

  private final Map<NodeName, String> values = new HashMap<>();

  StatusValues(World world, SimNode self, Function<SimNode, StatusValues> tableOf) {
    this.world = world;
    this.self = self;
    this.tableOf = tableOf;
  }

  void booted() {
    values.clear();
  }

  Optional<String> of(NodeName node) {
    return Optional.ofNullable(values.get(node));
  }

  /** Publishes to all members; does nothing without quorum. */
  boolean show(String value) {
    if (!self.quorate()) {
      return false;
    }
    values.put(self.name, value);
    sayAgain();
    return true;
  }

  /** Publishes again to all members of the current membership. */
  void sayAgain() {
    String own = values.get(self.name);
    Membership sent = self.membership;
    if (own == null || sent == null) {
      return;
    }
    for (NodeName member : sent.members()) {
      SimNode other = world.node(member);
      if (other != self) {
        world.schedule.after(
            world.between(1, DELIVERY_MAX_MS),
            () -> {
              if (other.membership != null && other.membership.id() == sent.id()) {
                tableOf.apply(other).values.put(self.name, own);
              }
            });
      }
    }
  }
}
