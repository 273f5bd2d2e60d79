package org.quorate.simulator.cluster.fault;

import org.quorate.model.NodeName;
import org.quorate.simulator.cluster.world.RealCluster;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.World;

/**
 * A node fails permanently. Once its guests have failed over, an operator removes it from the
 * cluster, and later adds a newly installed host of the same name.
 */
public final class ReplacedNode implements NodeFault {
  private static final long LOOK_MS = 1_000;

  private final NodeName node;

  /** True from the fault until it is healed. */
  private boolean failed;

  /** True from the removal until the fault is healed. */
  private boolean removed;

  public ReplacedNode(NodeName node) {
    this.node = node;
  }

  @Override
  public NodeName node() {
    return node;
  }

  @Override
  public void strike(World world) {
    failed = true;
    world.node(node).powerOff();
    removeWhenEmpty(world);
  }

  private void removeWhenEmpty(World world) {
    if (!failed) {
      return;
    }
    boolean empty =
        world.services().values().stream().noneMatch(config -> config.home().equals(node))
            && world.managerStatus().services().values().stream()
                .noneMatch(record -> record.node().equals(node) || node.equals(record.target()));
    if (empty && !world.node(node).powered()) {
      world.tell(() -> node + " is removed from the cluster");
      removed = true;
      RealCluster.of(world).hosts.nodeList.remove(world.node(node).id);
    } else {
      world.schedule.after(LOOK_MS, () -> removeWhenEmpty(world));
    }
  }

  @Override
  public void heal(World world) {
    SimNode host = world.node(node);
    if (removed) {
      RealCluster.of(world)
          .hosts
          .nodeList
          .add(
              host.id,
              () -> {
                world.tell(() -> node + " is added to the cluster");
                world.cluster.powerChanged(host);
              });
    }
    failed = false;
    removed = false;
    host.powerOn();
  }

  @Override
  public String toString() {
    return "ReplacedNode[node=" + node + "]";
  }
}
