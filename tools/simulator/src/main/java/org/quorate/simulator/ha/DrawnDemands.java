package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.ColdStart;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.HungGuest;
import org.quorate.simulator.ha.fault.SicklyGuest;
import org.quorate.simulator.ha.fault.SilentNode;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.ProbeResponse;

/**
 * Generates a run's additional requirements on its guests, and the faults that affect them.
 *
 * @param foreign managers without start order support take part at some time, so no wait may be
 *     unlimited
 */
record DrawnDemands(
    SplittableRandom random, List<ServiceId> guests, List<NodeName> nodes, boolean foreign) {
  private static final int ORDERED_PERCENT = 35;
  private static final int PROBED_PERCENT = 25;
  private static final int NEVER_PERCENT = 10;
  private static final int FOR_EVER_PERCENT = 20;
  private static final int TROUBLES_MAX = 4;
  private static final Probe AGENT = new Probe.Agent();

  Demands demands() {
    OrderFile order = chance(ORDERED_PERCENT) ? order() : OrderFile.empty();
    Map<ServiceId, HealthCheck> probes = new TreeMap<>();
    if (chance(PROBED_PERCENT)) {
      guests.stream().filter(guest -> chance(80)).forEach(guest -> probes.put(guest, probe(guest)));
    }
    Map<ServiceId, ProbeResponse> responses = new TreeMap<>();
    if (!order.rules().isEmpty() || !probes.isEmpty()) {
      guests.forEach(guest -> responses.put(guest, response(isAwaitedForEver(order, guest))));
    }
    return new Demands(order, probes, responses);
  }

  /** Later guests depend only on earlier ones, so that there is no cycle. */
  private OrderFile order() {
    OrderFile order = OrderFile.empty();
    int rules = random.nextInt(1, 3);
    for (int i = 0; i < rules; i++) {
      int waits = random.nextInt(1, guests.size());
      TreeSet<ServiceId> after = new TreeSet<>();
      after.add(guests.get(random.nextInt(waits)));
      after.add(guests.get(random.nextInt(waits)));
      Probe ready =
          switch (random.nextInt(3)) {
            case 0 -> new Probe.Delay(random.nextInt(30));
            case 1 -> AGENT;
            default -> new Probe.Tcp("10.0.0.1", 80);
          };
      boolean forEver = !foreign && chance(FOR_EVER_PERCENT);
      order =
          order.with(
              new OrderRule(
                  "order" + i,
                  new TreeSet<>(List.of(guests.get(waits))),
                  after,
                  ready,
                  forEver ? 0 : random.nextInt(20, 90),
                  false,
                  null));
    }
    return order;
  }

  private static boolean isAwaitedForEver(OrderFile order, ServiceId guest) {
    return order.rules().stream()
        .anyMatch(rule -> rule.timeoutSeconds() == 0 && rule.after().contains(guest));
  }

  private ProbeResponse response(boolean surely) {
    if (chance(NEVER_PERCENT) && !surely) {
      return new ProbeResponse(ProbeResponse.NEVER, 100);
    }
    long readyAfterMs = chance(50) ? random.nextInt(3_000) : random.nextInt(40_000);
    return new ProbeResponse(readyAfterMs, chance(70) ? 100 : random.nextInt(60, 100));
  }

  private HealthCheck probe(ServiceId guest) {
    return new HealthCheck(
        guest,
        AGENT,
        random.nextInt(2, 8),
        random.nextInt(1, 4),
        random.nextInt(2, 4),
        random.nextInt(5, 45),
        chance(50) ? OptionalInt.empty() : OptionalInt.of(random.nextInt(6)),
        true,
        null);
  }

  /** The faults that affect them. */
  List<Plan.Trouble> troubles(Demands demands) {
    List<Plan.Trouble> troubles = new ArrayList<>();
    if (!demands.order().rules().isEmpty() && chance(30)) {
      troubles.add(trouble(new ColdStart(nodes, random.nextInt(20_000)), 20_000));
    }
    if (!demands.probes().isEmpty()) {
      for (int i = random.nextInt(TROUBLES_MAX + 1); i > 0; i--) {
        troubles.add(trouble(silence(), 200_000));
      }
    }
    return troubles;
  }

  /** The guests' policies for unreachable storage. */
  Map<ServiceId, StoragePolicy> policies() {
    Map<ServiceId, StoragePolicy> policies = new TreeMap<>();
    guests.forEach(guest ->
        policies.put(
            guest,
            chance(70)
                ? StoragePolicy.RELOCATE
                : chance(50) ? StoragePolicy.TELL : StoragePolicy.WAIT));
    return policies;
  }

  /** Both short outages and ones long enough for guests to be relocated. */
  List<Plan.Trouble> storageTroubles() {
    List<Plan.Trouble> troubles = new ArrayList<>();
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      troubles.add(trouble(new StorageAway(nodes.get(random.nextInt(nodes.size()))), 340_000));
    }
    return troubles;
  }

  private Fault silence() {
    ServiceId guest = guests.get(random.nextInt(guests.size()));
    return switch (random.nextInt(4)) {
      case 0 -> new HungGuest(guest);
      case 1 -> new SilentNode(nodes.get(random.nextInt(nodes.size())));
      default -> new SicklyGuest(guest, random.nextInt(60_000));
    };
  }

  private Plan.Trouble trouble(Fault fault, int mostMs) {
    long at = random.nextInt(Plan.TROUBLE_FROM_MS, Plan.TROUBLE_UNTIL_MS);
    return new Plan.Trouble(at, at + random.nextInt(500, mostMs), fault);
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }
}
