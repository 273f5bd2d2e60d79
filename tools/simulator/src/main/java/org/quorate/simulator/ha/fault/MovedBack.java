package org.quorate.simulator.ha.fault;

import java.util.Set;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.World;

/**
 * A node is isolated, so that its guest fails over. Just before it returns, an administrator stops
 * the guest and moves its configuration back.
 */
public record MovedBack(NodeName node, ServiceId guest) implements Fault {
  @Override
  public void strike(World world) {
    world.cluster.cutFromWitness(node);
    new Partition(Set.of(node)).strike(world);
  }

  @Override
  public void heal(World world) {
    world.cluster.majority().stream()
        .filter(other -> !other.name.equals(node) && other.runs(guest))
        .forEach(other -> other.moveManually(guest, node));
    new Partition(Set.of(node)).heal(world);
    world.cluster.joinWitness(node);
  }
}
