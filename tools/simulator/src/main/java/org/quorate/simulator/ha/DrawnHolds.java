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
import org.quorate.simulator.ha.fault.LateSensor;
import org.quorate.simulator.ha.fault.NetworkOutage;
import org.quorate.simulator.ha.fault.OrderlyEnd;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.fault.QueuedWrites;
import org.quorate.simulator.ha.fault.SlowDrains;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.world.HeldGuests;

/**
 * Generates network outages, the faults that hit a node while it holds guests, and a second
 * network.
 */
public record DrawnHolds(SplittableRandom random, List<NodeName> nodes) {
  private static final int OUTAGE_PERCENT = 25;
  private static final int SECOND_NETWORK_PERCENT = 40;
  private static final int APART_MAX_MS = 20_000;

  /** As {@code LocalStorages.lag}. */
  private static final int SENSOR_LATE_MAX_MS = 35_000;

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

  /** For the outages among these faults: drains that are slow, and disks that stall after them. */
  public List<Plan.Trouble> slowStorage(List<Plan.Trouble> drawn) {
    List<Plan.Trouble> troubles = new ArrayList<>();
    for (Plan.Trouble outage : drawn) {
      if (outage.fault() instanceof NetworkOutage) {
        if (random.nextBoolean()) {
          troubles.add(slowDrains(outage, anyNode()));
        }
        if (random.nextInt(3) == 0) {
          troubles.add(afterTheDrain(outage, new QueuedWrites(anyNode())));
        }
      }
    }
    return troubles;
  }

  /** An outage in that period, in which a node with a late or exact sensor lacks its storage. */
  List<Plan.Trouble> lostStorage(int fromMs, int untilMs) {
    long atMs = random.nextInt(fromMs, untilMs);
    NetworkOutage network = outage(random.nextInt(25_000, 150_000));
    Plan.Trouble outage = new Plan.Trouble(atMs, atMs + network.lastsMs(), network);
    NodeName node = anyNode();
    Plan.Trouble storage =
        random.nextInt(3) == 0
            ? slowDrains(outage, node)
            : afterTheDrain(outage, new StorageAway(node));
    Fault sensor = new LateSensor(node, random.nextInt(1_000, SENSOR_LATE_MAX_MS));
    return random.nextBoolean()
        ? List.of(outage, storage)
        : List.of(
            outage,
            storage,
            new Plan.Trouble(atMs, storage.untilMs() + 2L * SENSOR_LATE_MAX_MS, sensor));
  }

  private Plan.Trouble slowDrains(Plan.Trouble outage, NodeName node) {
    return new Plan.Trouble(
        outage.atMs(), outage.untilMs(), new SlowDrains(node, random.nextInt(3_000, 11_000)));
  }

  private Plan.Trouble afterTheDrain(Plan.Trouble outage, Fault fault) {
    long atMs = outage.atMs() + random.nextInt(10_000, 25_000);
    long longerMs = random.nextInt(random.nextBoolean() ? 40_000 : 200_000);
    return new Plan.Trouble(atMs, Math.max(atMs, outage.untilMs()) + longerMs, fault);
  }

  private NodeName anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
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
    NodeName node = anyNode();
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
