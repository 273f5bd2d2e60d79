package org.quorate.simulator.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.cluster.fault.CorosyncCrash;
import org.quorate.simulator.cluster.fault.FailedDisk;
import org.quorate.simulator.cluster.fault.FileSystemCrash;
import org.quorate.simulator.cluster.fault.HungDisk;
import org.quorate.simulator.cluster.fault.IsolatedNode;
import org.quorate.simulator.cluster.fault.LossyLinks;
import org.quorate.simulator.cluster.fault.PausedCorosync;
import org.quorate.simulator.cluster.fault.PausedFileSystem;
import org.quorate.simulator.cluster.fault.ReplacedNode;
import org.quorate.simulator.cluster.fault.SlowDisk;
import org.quorate.simulator.cluster.fault.StallingFileSystem;
import org.quorate.simulator.cluster.fault.StoppedFileSystem;
import org.quorate.simulator.cluster.invariant.FaultyNodes;
import org.quorate.simulator.clusterfs.fault.PacketLoss;
import org.quorate.simulator.clusterfs.fault.RepeatedStalls;
import org.quorate.simulator.ha.DrawnHolds;
import org.quorate.simulator.ha.Plan;
import org.quorate.simulator.ha.fault.AnsweringNodes;
import org.quorate.simulator.ha.fault.ApiCrash;
import org.quorate.simulator.ha.fault.BackedUpGuest;
import org.quorate.simulator.ha.fault.ClockStep;
import org.quorate.simulator.ha.fault.DaemonCrash;
import org.quorate.simulator.ha.fault.DropOneWay;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.LateChanges;
import org.quorate.simulator.ha.fault.MovedBack;
import org.quorate.simulator.ha.fault.MovedGuest;
import org.quorate.simulator.ha.fault.NetworkOutage;
import org.quorate.simulator.ha.fault.NodeFault;
import org.quorate.simulator.ha.fault.OutsideHa;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.PausedApi;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.QueuedWrites;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/** Draws the plan of a seed. In most plans, all faults hit the same minority of the nodes. */
final class Plans {
  /** By then the cluster has formed and started its guests. */
  static final int TROUBLE_FROM_MS = 70_000;

  private static final int TROUBLE_UNTIL_MS = 150_000;

  /** Longer than a failover may take. */
  private static final int LONG_MS = 180_000;

  private static final int SHORT_MS = 25_000;
  private static final int TROUBLES_MAX = 4;
  private static final int STEPS_MAX = 60;
  private static final int CONFINED_PERCENT = 70;
  private static final int STEP_MAX_MS = 7_200_000;

  /** After a shorter absence, a node may be back before the others have formed a ring. */
  private static final int BLIP_MS = 5_000;

  /** By then the others have an epoch without a sick node. */
  private static final int EXCLUDED_WITHIN_MS = 12_000;

  private enum Kind {
    POWER_CUT,
    ISOLATED_NODE,
    PARTITION,
    DROP_ONE_WAY,
    SLOW_DISK,
    HUNG_DISK,
    FAILED_DISK,
    PAUSED_FILE_SYSTEM,
    STOPPED_FILE_SYSTEM,
    FILE_SYSTEM_CRASH,
    PAUSED_COROSYNC,
    COROSYNC_CRASH,
    PAUSED_HA,
    HA_CRASH,
    PAUSED_API,
    API_CRASH,
    LATE_CHANGES,
    CLOCK_STEP,
    MOVED_GUEST
  }

  private final SplittableRandom random;
  private final List<NodeName> nodes;
  private final List<ServiceId> guests = new ArrayList<>();

  private Plans(SplittableRandom random, int count) {
    this.random = random;
    this.nodes = names(count);
  }

  /** Without a number of nodes, the seed draws one. */
  static Plan of(long seed, OptionalInt nodes) {
    SplittableRandom random = new SplittableRandom(seed);
    int drawn =
        switch (random.nextInt(10)) {
          case 0, 1, 2 -> 2;
          case 3 -> 4;
          case 4, 5 -> 5;
          default -> 3;
        };
    return new Plans(random, nodes.orElse(drawn)).plan().administered(seed);
  }

  private Plan plan() {
    boolean witness = nodes.size() == 2 || nodes.size() < 5 && chance(nodes.size() == 4 ? 50 : 15);
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (NodeName node : nodes) {
      guests.add(new ServiceId(chance(15) ? "ct" : "vm", String.valueOf(100 + guests.size())));
      services.put(guests.getLast(), ServiceConfig.of(RequestedState.STARTED, node));
    }
    List<NodeName> victims = new ArrayList<>(nodes);
    Collections.shuffle(victims, new Random(random.nextLong()));
    if (chance(CONFINED_PERCENT)) {
      victims = victims.subList(0, FaultyNodes.minority(nodes.size()));
    }
    List<Plan.Trouble> troubles = new ArrayList<>();
    for (int i = random.nextInt(1, TROUBLES_MAX + 1); i > 0; i--) {
      troubles.add(trouble(fault(any(List.of(Kind.values())), any(victims))));
    }
    if (chance(25)) {
      troubles.add(trouble(new QueuedWrites(any(victims))));
    }
    if (!witness && chance(20)) {
      troubles.add(trouble(new ReplacedNode(any(victims))));
    }
    World.Shape shape =
        World.Shape.of(nodes.size(), services, chance(40))
            .within(new Surroundings(Sites.NONE, witness));
    DrawnHolds holds = new DrawnHolds(random, nodes);
    troubles.addAll(holds.troubles(TROUBLE_FROM_MS, TROUBLE_UNTIL_MS));
    if (chance(10)) {
      NodeName home = any(victims);
      troubles.add(trouble(new MovedBack(home, guests.get(nodes.indexOf(home)))));
    }
    if (chance(25)) {
      RepeatedStalls drawn = RepeatedStalls.random(0, random);
      troubles.add(trouble(new StallingFileSystem(any(victims), drawn.stallMs(), drawn.awakeMs())));
    }
    if (chance(15)) {
      troubles.add(trouble(new LossyLinks(any(victims), PacketLoss.random(0, random).percent())));
    }
    holds
        .secondNetwork(TROUBLE_FROM_MS, plan(shape, troubles).healedAtMs())
        .ifPresent(troubles::add);
    troubles.addAll(holds.slowStorage(troubles));
    return plan(shape, troubles);
  }

  /** A plan that ends with its last fault. */
  static Plan plan(World.Shape shape, List<Plan.Trouble> troubles) {
    return new Plan(
        shape,
        troubles,
        troubles.stream().mapToLong(Plan.Trouble::untilMs).max().orElse(TROUBLE_FROM_MS));
  }

  private Plan.Trouble trouble(Fault fault) {
    long atMs = random.nextInt(TROUBLE_FROM_MS, TROUBLE_UNTIL_MS);
    return new Plan.Trouble(
        atMs, atMs + random.nextInt(500, chance(50) ? LONG_MS : SHORT_MS), fault);
  }

  private Fault fault(Kind kind, NodeName node) {
    return switch (kind) {
      case POWER_CUT -> new PowerCut(node);
      case ISOLATED_NODE -> new IsolatedNode(node);
      case PARTITION -> new Partition(Set.of(node));
      case DROP_ONE_WAY ->
          new DropOneWay(node, any(nodes.stream().filter(other -> !other.equals(node)).toList()));
      case SLOW_DISK -> new SlowDisk(node, random.nextInt(20, chance(50) ? 20_000 : 2_000));
      case HUNG_DISK -> new HungDisk(node);
      case FAILED_DISK -> new FailedDisk(node);
      case PAUSED_FILE_SYSTEM -> new PausedFileSystem(node);
      case STOPPED_FILE_SYSTEM -> new StoppedFileSystem(node);
      case FILE_SYSTEM_CRASH -> new FileSystemCrash(node);
      case PAUSED_COROSYNC -> new PausedCorosync(node);
      case COROSYNC_CRASH -> new CorosyncCrash(node);
      case PAUSED_HA ->
          new PausedProcess(node, random.nextInt(STEPS_MAX), random.nextInt(500, SHORT_MS));
      case HA_CRASH -> new DaemonCrash(node, random.nextInt(STEPS_MAX));
      case PAUSED_API -> new PausedApi(node);
      case API_CRASH -> new ApiCrash(node);
      case LATE_CHANGES -> new LateChanges(node);
      case CLOCK_STEP -> new ClockStep(any(nodes), random.nextInt(-STEP_MAX_MS, STEP_MAX_MS));
      case MOVED_GUEST -> new MovedGuest(any(nodes), any(guests), any(nodes));
    };
  }

  /** The nodes that the plan's faults hit. */
  static FaultyNodes faultyNodes(Plan plan) {
    List<FaultyNodes.Period> periods = new ArrayList<>();
    for (Plan.Trouble trouble : plan.troubles()) {
      Set<NodeName> nodes =
          blocksTheQDevice(trouble, plan)
              ? Set.copyOf(names(plan.shape().nodes()))
              : hit(trouble.fault(), plan.shape());
      periods.add(new FaultyNodes.Period(nodes, trouble.atMs(), trouble.untilMs()));
    }
    return new FaultyNodes(plan.shape(), periods);
  }

  /**
   * A limit of the product: if a sick node leaves the ring and is back before the others had an
   * epoch of their own, they cannot know that it did not get the QDevice's vote, and wait for it.
   */
  private static boolean blocksTheQDevice(Plan.Trouble sickness, Plan plan) {
    long exposedUntilMs =
        switch (sickness.fault()) {
          case SlowDisk _, StallingFileSystem _ -> sickness.untilMs(); // it may keep rejoining
          case PausedFileSystem _, HungDisk _, StoppedFileSystem _, FailedDisk _ ->
              Math.min(sickness.untilMs(), sickness.atMs() + EXCLUDED_WITHIN_MS);
          default -> Long.MIN_VALUE;
        };
    return plan.shape().around().witness()
        && plan.shape().nodes() < 4
        && plan.troubles().stream()
            .anyMatch(other ->
                isBlip(other)
                    && sickness.atMs() - BLIP_MS <= other.atMs()
                    && other.atMs() <= exposedUntilMs);
  }

  private static boolean isBlip(Plan.Trouble trouble) {
    return switch (trouble.fault()) {
      case CorosyncCrash _ -> true;
      case PausedCorosync _, IsolatedNode _, Partition _ ->
          trouble.untilMs() - trouble.atMs() < BLIP_MS;
      default -> false;
    };
  }

  private static List<NodeName> names(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(id -> new NodeName("node" + id)).toList();
  }

  /** A clock step is no excuse even on its own node. */
  private static Set<NodeName> hit(Fault fault, World.Shape shape) {
    return switch (fault) {
      case ClockStep _, MovedGuest _, OutsideHa _, BackedUpGuest _, AnsweringNodes _ -> Set.of();
      case NetworkOutage _, MovedBack _ -> Set.copyOf(names(shape.nodes()));
      case DropOneWay(NodeName from, NodeName to) -> Set.of(from, to);
      case Partition _ when shape.nodes() == 2 -> Set.copyOf(names(2)); // either may get the vote
      case Partition(Set<NodeName> apart) -> apart;
      case NodeFault one -> Set.of(one.node());
      default -> throw new IllegalArgumentException("unknown which nodes " + fault + " hits");
    };
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }
}
