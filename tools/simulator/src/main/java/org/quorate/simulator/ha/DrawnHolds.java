package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.model.NodeName;
import org.quorate.simulator.ha.fault.AnsweringNodes;
import org.quorate.simulator.ha.fault.DaemonCrash;
import org.quorate.simulator.ha.fault.FailingHolds;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.NetworkOutage;
import org.quorate.simulator.ha.fault.OrderlyEnd;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.world.HeldGuests;

/**
 * Generates network outages, the faults that hit a node while it holds guests, and a second
 * network.
 */
public record DrawnHolds(SplittableRandom random, List<NodeName> nodes) {
  private static final int OUTAGE_PERCENT = 25;
  private static final int SECOND_NETWORK_PERCENT = 40;
  private static final int APART_MAX_MS = 20_000;

  /** The faults of one run; an outage begins within that period. */
  public List<Plan.Trouble> troubles(int fromMs, int untilMs) {
    List<Plan.Trouble> troubles = new ArrayList<>();
    if (random.nextInt(100) < OUTAGE_PERCENT) {
      long atMs = random.nextInt(fromMs, untilMs);
      NetworkOutage outage = outage(random.nextInt(5_000, random.nextBoolean() ? 30_000 : 150_000));
      long endMs = atMs + outage.lastsMs();
      troubles.add(new Plan.Trouble(atMs, endMs, outage));
      for (int i = random.nextInt(3); i > 0; i--) {
        long beginMs = random.nextLong(atMs, random.nextBoolean() ? atMs + 15_000 : endMs + 3_000);
        troubles.add(new Plan.Trouble(beginMs, beginMs + 30_000, duringAHold()));
      }
    }
    return troubles;
  }

  /** A second network for that period, or none. */
  public Optional<Plan.Trouble> secondNetwork(long fromMs, long untilMs) {
    if (random.nextInt(100) >= SECOND_NETWORK_PERCENT) {
      return Optional.empty();
    }
    Fault network =
        random.nextBoolean()
            ? AnsweringNodes.RELIABLY
            : new AnsweringNodes(random.nextInt(60), random.nextInt(1, 3_000));
    return Optional.of(new Plan.Trouble(fromMs, untilMs, network));
  }

  private NetworkOutage outage(long shortestMs) {
    Map<NodeName, Long> downMs = new TreeMap<>();
    nodes.forEach(node -> downMs.put(node, shortestMs + random.nextInt(APART_MAX_MS)));
    return new NetworkOutage(
        downMs,
        Stream.of(NetworkOutage.Part.values())
            .filter(_ -> random.nextBoolean())
            .collect(Collectors.toSet()));
  }

  private Fault duringAHold() {
    NodeName node = nodes.get(random.nextInt(nodes.size()));
    return switch (random.nextInt(7)) {
      case 0, 1 -> new DaemonCrash(node, random.nextInt(20));
      case 2, 3 -> new PausedProcess(node, random.nextInt(20), random.nextInt(500, 30_000));
      case 4 -> new FailingHolds(node, HeldGuests.Step.SUSPEND);
      case 5 -> new FailingHolds(node, HeldGuests.Step.BLOCK);
      default ->
          new OrderlyEnd(
              node,
              new ShutdownRequest(
                  ShutdownRequest.Kind.values()[random.nextInt(3)],
                  ShutdownRequest.Policy.values()[random.nextInt(4)]));
    };
  }
}
