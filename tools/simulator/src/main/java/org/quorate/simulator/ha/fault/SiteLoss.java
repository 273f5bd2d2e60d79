package org.quorate.simulator.ha.fault;

import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.world.World;

/** All nodes of a site lose power at the same moment. */
public record SiteLoss(Set<NodeName> site) implements Fault {
  public SiteLoss {
    site = Set.copyOf(site);
  }

  @Override
  public void strike(World world) {
    new TreeSet<>(site).forEach(node -> world.node(node).powerOff());
  }

  @Override
  public void heal(World world) {
    new TreeSet<>(site).forEach(node -> world.node(node).powerOn());
  }

  @Override
  public String toString() {
    return "SiteLoss[site=" + new TreeSet<>(site) + "]";
  }
}
