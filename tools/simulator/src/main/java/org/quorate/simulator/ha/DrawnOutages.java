package org.quorate.simulator.ha;

import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.FailingMigrations;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.FullRootDisk;
import org.quorate.simulator.ha.fault.FullStorage;
import org.quorate.simulator.ha.fault.LateStorage;
import org.quorate.simulator.ha.world.World;

/** Generates long faults during which guests must keep running, or restart as soon as they can. */
record DrawnOutages(SplittableRandom random, List<NodeName> nodes) {
  private static final int LOCAL_DISKS_PERCENT = 25;
  private static final int OUTAGE_PERCENT = 50;

  /** Early and long enough for a guest that is left down to be noticed. */
  private static final int BEGINS_UNTIL_MS = 180_000;

  /** At most one guest, to which no rule applies. */
  Map<ServiceId, NodeName> localDisks(World.Shape shape) {
    if (random.nextInt(100) >= LOCAL_DISKS_PERCENT) {
      return Map.of();
    }
    return new TreeMap<>(shape.services())
        .entrySet().stream()
            .filter(service ->
                shape.rules().rules().stream()
                    .noneMatch(rule -> rule.resources().contains(service.getKey())))
            .limit(1)
            .collect(Collectors.toMap(Map.Entry::getKey, service -> service.getValue().home()));
  }

  List<Plan.Trouble> troubles() {
    if (random.nextInt(100) >= OUTAGE_PERCENT) {
      return List.of();
    }
    NodeName node = nodes.get(random.nextInt(nodes.size()));
    Fault fault =
        switch (random.nextInt(6)) {
          case 0, 1 -> new FullRootDisk(node);
          case 2 -> new LateStorage();
          case 3 -> new FullStorage(List.of(node));
          case 4 -> new FullStorage(nodes);
          default -> new FailingMigrations(node);
        };
    long atMs = random.nextInt(Plan.TROUBLE_FROM_MS, BEGINS_UNTIL_MS);
    return List.of(new Plan.Trouble(atMs, atMs + random.nextInt(5_000, 340_000), fault));
  }
}
