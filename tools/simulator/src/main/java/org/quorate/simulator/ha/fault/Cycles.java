package org.quorate.simulator.ha.fault;

import org.quorate.simulator.ha.world.World;

/** The rhythm of a recurring fault, which ends by itself. */
public record Cycles(int times, long downMs, long upMs) {
  public long lengthMs() {
    return times * (downMs + upMs) - upMs;
  }

  void repeat(Fault fault, World world) {
    for (int i = 0; i < times; i++) {
      long atMs = i * (downMs + upMs);
      world.schedule.after(
          atMs,
          () -> {
            world.tell(() -> "** " + fault);
            world.stirred();
            fault.strike(world);
          });
      world.schedule.after(
          atMs + downMs,
          () -> {
            world.tell(() -> "** over: " + fault);
            world.stirred();
            fault.heal(world);
          });
    }
  }
}
