package org.quorate.simulator.clusterfs.fault;

import java.util.SplittableRandom;
import org.quorate.simulator.clusterfs.world.World;

/** The daemon is paused again and again, as on a starved host, while Corosync keeps running. */
public record RepeatedStalls(int host, int stallMs, int awakeMs) implements Fault {
  /** Most stalls are near the times of an exclusion, and most wake-ups shorter than a round. */
  public static RepeatedStalls random(int host, SplittableRandom random) {
    int stallMs = random.nextInt(1_000, random.nextInt(4) == 0 ? 30_000 : 10_000);
    int awakeMs =
        switch (random.nextInt(4)) {
          case 0, 1 -> random.nextInt(1, 30);
          case 2 -> random.nextInt(30, 2_000);
          default -> random.nextInt(2_000, 15_000);
        };
    return new RepeatedStalls(host, stallMs, awakeMs);
  }

  @Override
  public void strike(World world) {
    world.host(host).stallRepeatedly(stallMs, awakeMs);
  }

  @Override
  public void heal(World world) {
    world.host(host).stopStalling();
  }
}
