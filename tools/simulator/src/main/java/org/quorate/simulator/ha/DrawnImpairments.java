package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.Cycles;
import org.quorate.simulator.ha.fault.DisruptiveGuest;
import org.quorate.simulator.ha.fault.FailingHardware;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.FlappingUplink;
import org.quorate.simulator.ha.fault.LastingPressure;
import org.quorate.simulator.ha.fault.LostUplink;
import org.quorate.simulator.ha.fault.ReloadedNetwork;
import org.quorate.simulator.ha.fault.RollingUpgrade;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.fault.SwitchRestart;
import org.quorate.simulator.ha.fault.UnstableNode;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.simulator.ha.world.Monitoring;

/** Adds networks, settings and impairments to a plan. */
record DrawnImpairments(SplittableRandom random, Plan base) {
  /** Later than usual, so that some impairments outlast the other faults. */
  private static final int HEALED_AT_MS = 700_000;

  private static final int TROUBLES_MAX = 5;
  private static final int OTHER_FAULTS_PERCENT = 60;
  private static final int OUTAGE_PERCENT = 50;
  private static final int REPORT_ONLY_PERCENT = 10;

  /** The share of the impairments that begin together with the one before. */
  private static final int COINCIDING_PERCENT = 35;

  /** Listed, so that a new option does not change the plans of all seeds. */
  private static final List<ImpairmentOption> VARIED =
      List.of(
          ImpairmentOption.UPLINK,
          ImpairmentOption.STORAGE,
          ImpairmentOption.HARDWARE,
          ImpairmentOption.QUARANTINE,
          ImpairmentOption.PRESSURE,
          ImpairmentOption.OVERCOMMIT);

  Plan plan() {
    Map<ServiceId, List<String>> bridges = new TreeMap<>();
    guests()
        .forEach(guest ->
            bridges.put(
                guest,
                chance(70) ? List.of(bridge()) : chance(70) ? Facilities.BRIDGES : List.of()));
    Monitoring monitoring = new Monitoring(settings(), bridges);
    List<Plan.Trouble> troubles =
        new ArrayList<>(chance(OTHER_FAULTS_PERCENT) ? base.troubles() : List.of());
    long atMs = 0;
    for (int i = random.nextInt(2, TROUBLES_MAX + 1); i > 0; i--) {
      if (atMs == 0 || !chance(COINCIDING_PERCENT)) {
        atMs = random.nextInt(Plan.TROUBLE_FROM_MS, Plan.TROUBLE_UNTIL_MS);
      }
      troubles.add(trouble(atMs + random.nextInt(3_000), bridges));
    }
    if (holdsGuests() && chance(OUTAGE_PERCENT)) {
      troubles.addAll(
          new DrawnHolds(random, nodes()).lostStorage(Plan.TROUBLE_FROM_MS, Plan.TROUBLE_UNTIL_MS));
    }
    return new Plan(
        base.shape().with(base.shape().demands().with(monitoring)), troubles, HEALED_AT_MS);
  }

  private boolean holdsGuests() {
    return base.shape().compatible().isEmpty()
        && !base.shape().around().proxmoxVe()
        && base.troubles().stream().noneMatch(one -> one.fault() instanceof RollingUpgrade);
  }

  private ImpairmentSettings settings() {
    String limits =
        "uplink-grace=%d,storage-grace=%d,hardware-grace=%d,pressure-grace=20,max-nodes=%d,"
                .formatted(
                    any(List.of(3, 10, 10, 30)),
                    any(List.of(10, 40, 120)),
                    any(List.of(0, 20, 90)),
                    any(List.of(1, 1, 2)))
            + "quarantine-failures=%d,quarantine-time=%d"
                .formatted(random.nextInt(2, 4), random.nextInt(60, 300));
    StringBuilder line = new StringBuilder(limits);
    if (!chance(REPORT_ONLY_PERCENT)) {
      line.append(',').append(ImpairmentSettings.RECOMMENDED);
      line.append(chance(50) ? ",hardware=migrate" : "");
      for (ImpairmentOption option : VARIED) {
        if (chance(30)) {
          line.append(',').append(option.key()).append('=').append(any(option.words()));
        }
      }
    }
    return ImpairmentSettings.parse(line.toString());
  }

  private Plan.Trouble trouble(long atMs, Map<ServiceId, List<String>> bridges) {
    NodeName node = any(nodes());
    long lengthMs = random.nextInt(500, chance(75) ? 340_000 : 20_000);
    Fault fault =
        switch (random.nextInt(12)) {
          case 0 -> {
            Cycles cycles =
                new Cycles(
                    random.nextInt(2, 4),
                    random.nextInt(500, 40_000),
                    random.nextInt(500, 100_000));
            lengthMs = cycles.lengthMs();
            yield new FlappingUplink(node, bridge(), cycles);
          }
          case 1, 2 -> {
            Cycles cycles =
                new Cycles(3, random.nextInt(5_000, 50_000), random.nextInt(35_000, 90_000));
            lengthMs = cycles.lengthMs();
            yield new UnstableNode(node, cycles);
          }
          case 3 -> {
            ServiceId guest = any(guests());
            lengthMs = HEALED_AT_MS - atMs;
            yield new DisruptiveGuest(
                guest,
                bridges.getOrDefault(guest, List.of()).stream().findFirst().orElse(bridge()));
          }
          case 4 ->
              new SwitchRestart(severalNodes(), bridge(), random.nextInt(40_000 / nodes().size()));
          case 5 -> new ReloadedNetwork(node);
          case 6 ->
              base.shape().around().proxmoxVe()
                  ? new LostUplink(node, bridge())
                  : new StorageAway(node);
          case 7 -> new FailingHardware(node);
          case 8 -> new LastingPressure(node);
          default -> new LostUplink(node, bridge());
        };
    return new Plan.Trouble(atMs, atMs + lengthMs, fault);
  }

  private List<NodeName> severalNodes() {
    List<NodeName> order = new ArrayList<>(nodes());
    Collections.shuffle(order, random);
    return List.copyOf(order.subList(0, random.nextInt(2, order.size() + 1)));
  }

  private List<NodeName> nodes() {
    return IntStream.rangeClosed(1, base.shape().nodes())
        .mapToObj(id -> new NodeName("node" + id))
        .toList();
  }

  private List<ServiceId> guests() {
    return base.shape().services().keySet().stream().sorted().toList();
  }

  private String bridge() {
    return Facilities.BRIDGES.get(chance(70) ? 0 : 1);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }
}
