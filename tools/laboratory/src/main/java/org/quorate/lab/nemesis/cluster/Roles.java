package org.quorate.lab.nemesis.cluster;

import java.util.ArrayList;
import java.util.List;
import org.quorate.lab.plan.LabNode;

/** Which of the nodes have a special role before a fault. */
record Roles(List<LabNode> nodes, LabNode leader, LabNode master) {
  /** The node with that role; {@code choice} decides between several. */
  LabNode select(Target target, int choice) {
    List<LabNode> plain = nodes.stream().filter(node -> of(node) == Target.OTHER).toList();
    List<LabNode> others = plain.isEmpty() ? nodes : plain;
    return switch (target) {
      case LEADER -> leader;
      case MASTER -> master;
      case OTHER -> others.get(choice % others.size());
    };
  }

  /** A target that selects a node like this one. */
  Target of(LabNode node) {
    if (node.equals(master)) {
      return Target.MASTER;
    }
    return node.equals(leader) ? Target.LEADER : Target.OTHER;
  }

  /** For example, "node1 (master, leader)". */
  String describe(LabNode node) {
    List<String> roles = new ArrayList<>();
    if (node.equals(master)) {
      roles.add("master");
    }
    if (node.equals(leader)) {
      roles.add("leader");
    }
    return node.name() + (roles.isEmpty() ? "" : " (" + String.join(", ", roles) + ")");
  }
}
