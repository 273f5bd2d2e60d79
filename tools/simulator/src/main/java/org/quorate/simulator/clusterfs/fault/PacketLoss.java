package org.quorate.simulator.clusterfs.fault;

import java.util.SplittableRandom;
import org.quorate.simulator.clusterfs.world.World;

/** The host's Corosync links lose a percentage of their packets, in both directions. */
public record PacketLoss(int host, int percent) implements Fault {
  private static final int PERCENT_MAX = 20;

  public static PacketLoss random(int host, SplittableRandom random) {
    return new PacketLoss(host, random.nextInt(1, PERCENT_MAX + 1));
  }

  @Override
  public void strike(World world) {
    world.totem.losePackets(host, percent);
  }

  @Override
  public void heal(World world) {
    world.totem.stopLosingPackets(host);
  }
}
