package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.SiteLoss;
import org.quorate.simulator.ha.fault.WitnessLoss;
import org.quorate.simulator.ha.world.Surroundings;

/** Generates the sites of a run's nodes, and their faults. */
record DrawnSites(SplittableRandom random, List<NodeName> nodes, List<ServiceId> guests) {
  private static final int APART_PERCENT = 35;
  private static final int WITNESS_PERCENT = 75;
  private static final int STORAGE_PERCENT = 40;
  private static final int TROUBLES_MAX = 3;
  private static final int SHORTEST_MS = 500;
  private static final int LONGEST_MS = 250_000;

  /** The larger half at one site, the others at another one. */
  Surroundings around() {
    Set<ServiceId> inStorage = new TreeSet<>();
    if (random.nextInt(100) < STORAGE_PERCENT) {
      inStorage.addAll(guests.subList(0, random.nextInt(1, guests.size() + 1)));
    }
    if (random.nextInt(100) >= APART_PERCENT) {
      return new Surroundings(Sites.NONE, false, inStorage);
    }
    int larger = (nodes.size() + 1) / 2;
    Sites sites =
        Sites.NONE
            .with("east", nodes.subList(0, larger))
            .with("west", nodes.subList(larger, nodes.size()));
    return new Surroundings(sites, random.nextInt(100) < WITNESS_PERCENT, inStorage);
  }

  List<Plan.Trouble> troubles(Surroundings around) {
    List<Plan.Trouble> troubles = new ArrayList<>();
    if (around.sites().all().isEmpty()) {
      return troubles;
    }
    for (int i = random.nextInt(1, TROUBLES_MAX + 1); i > 0; i--) {
      long at = random.nextInt(Plan.TROUBLE_FROM_MS, Plan.TROUBLE_UNTIL_MS);
      long until = at + random.nextInt(SHORTEST_MS, LONGEST_MS);
      troubles.add(new Plan.Trouble(at, until, fault(around)));
    }
    return troubles;
  }

  private Fault fault(Surroundings around) {
    String name = random.nextBoolean() ? "east" : "west";
    TreeSet<NodeName> site =
        new TreeSet<>(around.sites().all().getOrDefault(name, new TreeSet<>()));
    return switch (random.nextInt(around.witness() ? 4 : 2)) {
      case 0 -> new SiteLoss(site);
      case 1 -> new Partition(site);
      case 2 -> new WitnessLoss(site);
      default -> new WitnessLoss(new TreeSet<>(nodes));
    };
  }
}
