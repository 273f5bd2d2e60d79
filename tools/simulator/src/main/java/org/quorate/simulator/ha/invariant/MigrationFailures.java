package org.quorate.simulator.ha.invariant;

import java.util.HashMap;
import java.util.Map;
import org.quorate.ha.HaEvent;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;

/** The failed migrations of a run, after which the master backs off. */
final class MigrationFailures {
  /** The longest back-off period, and a round. */
  private static final long BACK_OFF_MS = 70_000;

  private final Map<ServiceId, Long> lastMs = new HashMap<>();

  void note(World world, Witnesses.Management round) {
    for (HaEvent event : round.story()) {
      if (event.fields().containsValue("migration_failed")
          && event.fields().get("service") instanceof ServiceId guest) {
        lastMs.put(guest, world.schedule.nowMs());
      }
    }
  }

  boolean mayBackOff(World world, ServiceId guest) {
    return world.schedule.nowMs() - lastMs.getOrDefault(guest, -BACK_OFF_MS) < BACK_OFF_MS;
  }
}
