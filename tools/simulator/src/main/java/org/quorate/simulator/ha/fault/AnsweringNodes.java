package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** Not a fault: the nodes share a second network, which may lose and delay datagrams. */
public record AnsweringNodes(int lossPercent, int delayMaxMs) implements Fault {
  public static final AnsweringNodes RELIABLY = new AnsweringNodes(0, 5);

  @Override
  public void strike(World world) {
    world.secondNetwork.open(lossPercent, delayMaxMs);
  }

  @Override
  public void heal(World world) {
    world.secondNetwork.close();
  }
}
