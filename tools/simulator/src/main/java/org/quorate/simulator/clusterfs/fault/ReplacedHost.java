package org.quorate.simulator.clusterfs.fault;

import org.quorate.simulator.clusterfs.world.World;

/** A host is removed from the cluster, which lowers the majority, and later joins it again. */
public record ReplacedHost(int host) implements Fault {
  @Override
  public void strike(World world) {
    world.nodeList.remove(host);
  }

  @Override
  public void heal(World world) {
    world.nodeList.add(host, world.host(host)::powerOn);
  }
}
