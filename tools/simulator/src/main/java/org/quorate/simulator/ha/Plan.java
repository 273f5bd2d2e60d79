package org.quorate.simulator.ha;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.rules.Affinity;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.BouncingBmc;
import org.quorate.simulator.ha.fault.BrokenWatchdog;
import org.quorate.simulator.ha.fault.ClockStep;
import org.quorate.simulator.ha.fault.ColdStart;
import org.quorate.simulator.ha.fault.DaemonCrash;
import org.quorate.simulator.ha.fault.DeadBmc;
import org.quorate.simulator.ha.fault.Disarmed;
import org.quorate.simulator.ha.fault.DisturbedResults;
import org.quorate.simulator.ha.fault.DropOneWay;
import org.quorate.simulator.ha.fault.FailingBmc;
import org.quorate.simulator.ha.fault.FailingFiles;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.FickleBmc;
import org.quorate.simulator.ha.fault.HangingRelease;
import org.quorate.simulator.ha.fault.LateChanges;
import org.quorate.simulator.ha.fault.LyingBmc;
import org.quorate.simulator.ha.fault.Maintenance;
import org.quorate.simulator.ha.fault.MovedGuest;
import org.quorate.simulator.ha.fault.OrderlyEnd;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.QuickHands;
import org.quorate.simulator.ha.fault.RollingUpgrade;
import org.quorate.simulator.ha.fault.SlowBmc;
import org.quorate.simulator.ha.fault.SlowFiles;
import org.quorate.simulator.ha.fault.StoppedGuest;
import org.quorate.simulator.ha.fault.TwoPowerCuts;
import org.quorate.simulator.ha.fault.UnstartableGuest;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/**
 * The plan of one run: a cluster and its fault schedule.
 *
 * @param shape nodes, guests, rules, fence devices
 * @param troubles by time
 * @param healedAtMs when all remaining faults are healed
 */
public record Plan(World.Shape shape, List<Trouble> troubles, long healedAtMs) {
  /** Faults are injected within this period, after the cluster has had time to start its guests. */
  static final int TROUBLE_FROM_MS = 60_000;

  static final int TROUBLE_UNTIL_MS = 330_000;

  /** A network outage that begins by then ends before all faults are healed. */
  private static final int OUTAGE_UNTIL_MS = 220_000;

  private static final int TROUBLES_MAX = 8;
  private static final int STEPS_MAX = 60;
  private static final int PAUSE_MIN_MS = 1_000;
  private static final int PAUSE_MAX_MS = 150_000;
  private static final int WITH_RULES_PERCENT = 60;
  private static final int MIXED_PERCENT = 25;
  private static final int ALL_COMPATIBLE_PERCENT = 10;

  private static final int QUICK_HANDS_PERCENT = 40;
  private static final int STORAGE_PERCENT = 20;
  private static final int HANGING_RELEASE_PERCENT = 40;
  private static final int LATE_CHANGE_PERCENT = 30;

  /**
   * Among eligible runs, the share with Proxmox VE hosts; with a witness such hosts follow their
   * own rule.
   */
  private static final int BESIDE_PROXMOX_VE_PERCENT = 25;

  /**
   * Among runs with a failing fence device, the share in which it lies; these do not check the
   * guarantees about guests.
   */
  private static final int LIAR_PERCENT = 10;

  /** With the usual time for faults. */
  public Plan(World.Shape shape, List<Trouble> troubles) {
    this(shape, troubles, Run.HEALED_AT_MS);
  }

  /** A fault with its time. */
  public record Trouble(long atMs, long untilMs, Fault fault) {}

  private enum Kind {
    POWER_CUT,
    TWO_POWER_CUTS,
    COLD_START,
    PARTITION,
    DROP_ONE_WAY,
    DAEMON_CRASH,
    PAUSED_PROCESS,
    SLOW_BMC,
    DEAD_BMC,
    FAILING_BMC,
    UNTRUE_BMC,
    CLOCK_STEP,
    SLOW_FILES,
    FAILING_FILES,
    BROKEN_WATCHDOG,
    DISTURBED_RESULTS,
    UNSTARTABLE_GUEST,
    ORDERLY_END,
    ROLLING_UPGRADE,
    MAINTENANCE,
    DISARMED,
    STOPPED_GUEST,
    MOVED_GUEST
  }

  /** Whether a fence device reports falsely, so that the guarantees about guests cannot hold. */
  boolean lies() {
    return troubles.stream().anyMatch(trouble -> trouble.fault() instanceof LyingBmc);
  }

  /** Generates a random plan; each plan enables a random subset of fault types (swarm testing). */
  static Plan random(SplittableRandom random) {
    return random(random, false);
  }

  /** The plan of a seed. A negative seed has containers beside its VMs. */
  static Plan of(long seed) {
    return ofFaults(seed).administered(seed);
  }

  /** The same without what an administrator does around the faults. */
  static Plan ofFaults(long seed) {
    return random(new SplittableRandom(seed), seed < 0);
  }

  /** Adds an administrator's actions; they come from a random stream of their own. */
  public Plan administered(long seed) {
    List<Trouble> all = new ArrayList<>(troubles);
    SplittableRandom random = new SplittableRandom(Long.reverse(seed));
    all.addAll(new DrawnAdministration(random, shape).troubles(troubles));
    return new Plan(shape, all, healedAtMs);
  }

  /** The same on that many nodes, with one or two guests for each, so that most faults hit one. */
  static Plan of(long seed, OptionalInt nodes) {
    if (nodes.isEmpty()) {
      return of(seed);
    }
    SplittableRandom random = new SplittableRandom(seed);
    int guests = random.nextInt(nodes.getAsInt(), Math.min(2 * nodes.getAsInt(), Long.SIZE - 1));
    long containers = seed < 0 ? random.nextLong(1, 1L << guests) : 0;
    return new Draw(random, nodes.getAsInt(), guests, containers).plan().administered(seed);
  }

  private static Plan random(SplittableRandom random, boolean containers) {
    int nodes = random.nextInt(10) < 7 ? 3 : random.nextInt(4, 6);
    int guests = random.nextInt(2, 6);
    return new Draw(random, nodes, guests, containers ? random.nextInt(1, 1 << guests) : 0).plan();
  }

  /**
   * @param containers has a bit for each guest that is one
   */
  private record Draw(SplittableRandom random, int nodes, int guests, long containers) {
    Plan plan() {
      Map<ServiceId, ServiceConfig> services = new TreeMap<>();
      for (int i = 0; i < guests; i++) {
        ServiceConfig config = ServiceConfig.of(RequestedState.STARTED, node());
        services.put(sid(i), config.withFailback(chance(80)));
      }
      World.Shape shape =
          new World.Shape(
              nodes,
              services,
              chance(WITH_RULES_PERCENT) ? rules() : RulesFile.empty(),
              chance(70),
              compatible());
      boolean mayLie = chance(LIAR_PERCENT);
      List<Kind> kinds = new ArrayList<>();
      for (Kind kind : Kind.values()) {
        if (chance(30)) {
          kinds.add(kind);
        }
      }
      List<Trouble> troubles = new ArrayList<>();
      int count = kinds.isEmpty() ? 0 : random.nextInt(2, TROUBLES_MAX + 1);
      for (int i = 0; i < count; i++) {
        long at = random.nextInt(TROUBLE_FROM_MS, TROUBLE_UNTIL_MS);
        int most = chance(50) ? 200_000 : 20_000;
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        troubles.add(new Trouble(at, at + random.nextInt(500, most), fault(kind, mayLie)));
      }
      boolean foreign = !shape.compatible().isEmpty() || kinds.contains(Kind.ROLLING_UPGRADE);
      DrawnDemands drawn =
          new DrawnDemands(random, List.copyOf(services.keySet()), allNodes(), foreign);
      Demands demands = drawn.demands();
      troubles.addAll(drawn.troubles(demands));
      if (chance(QUICK_HANDS_PERCENT)) {
        for (NodeName node : allNodes()) {
          QuickHands hands = new QuickHands(node, random.nextInt(20_000));
          troubles.add(new Trouble(TROUBLE_FROM_MS, Run.HEALED_AT_MS, hands));
        }
      }
      DrawnSites sites = new DrawnSites(random, allNodes(), List.copyOf(services.keySet()));
      Surroundings around = sites.around();
      troubles.addAll(sites.troubles(around));
      if (chance(STORAGE_PERCENT)) {
        demands = demands.withStorage(drawn.policies());
        troubles.addAll(drawn.storageTroubles());
      }
      boolean canKeep = !around.witness() && demands.storage().isEmpty() && containers == 0;
      if (canKeep && chance(BESIDE_PROXMOX_VE_PERCENT)) {
        around = around.besideProxmoxVe();
      }
      if (!foreign && !around.proxmoxVe()) {
        DrawnOutages outages = new DrawnOutages(random, allNodes());
        demands = demands.withLocalDisks(outages.localDisks(shape));
        troubles.addAll(outages.troubles());
      }
      for (NodeName node : containers == 0 ? List.<NodeName>of() : allNodes()) {
        if (chance(HANGING_RELEASE_PERCENT)) {
          long at = random.nextInt(TROUBLE_FROM_MS, TROUBLE_UNTIL_MS);
          troubles.add(
              new Trouble(at, at + random.nextInt(5_000, 300_000), new HangingRelease(node)));
        }
      }
      if (!foreign && !around.proxmoxVe() && chance(LATE_CHANGE_PERCENT)) {
        long at = random.nextInt(TROUBLE_FROM_MS, TROUBLE_UNTIL_MS);
        troubles.add(
            new Trouble(
                at, at + random.nextInt(PAUSE_MIN_MS, PAUSE_MAX_MS), new LateChanges(node())));
      }
      if (!foreign && !around.proxmoxVe()) {
        DrawnHolds holds = new DrawnHolds(random, allNodes());
        troubles.addAll(holds.troubles(TROUBLE_FROM_MS, OUTAGE_UNTIL_MS));
        holds.secondNetwork(TROUBLE_FROM_MS, Run.HEALED_AT_MS).ifPresent(troubles::add);
        troubles.addAll(holds.slowStorage(troubles));
      }
      return new Plan(shape.with(demands).within(around), troubles);
    }

    private boolean chance(int percent) {
      return random.nextInt(100) < percent;
    }

    private NodeName node() {
      return new NodeName("node" + random.nextInt(1, nodes + 1));
    }

    private ServiceId guest() {
      return sid(random.nextInt(guests));
    }

    private ServiceId sid(int index) {
      return new ServiceId(
          (containers >> index & 1) == 1 ? "ct" : "vm", String.valueOf(100 + index));
    }

    private List<NodeName> allNodes() {
      return IntStream.rangeClosed(1, nodes).mapToObj(id -> new NodeName("node" + id)).toList();
    }

    private List<NodeName> anyOrder() {
      List<NodeName> order = new ArrayList<>(allNodes());
      Collections.shuffle(order, new Random(random.nextLong()));
      return order;
    }

    private Set<NodeName> compatible() {
      if (chance(ALL_COMPATIBLE_PERCENT)) {
        return new TreeSet<>(anyOrder());
      }
      return chance(MIXED_PERCENT)
          ? new TreeSet<>(anyOrder().subList(0, random.nextInt(1, nodes)))
          : Set.of();
    }

    /** Rules that can hold together: each guest is in at most one. */
    private RulesFile rules() {
      RulesFile rules = RulesFile.empty();
      if (chance(60)) {
        Map<NodeName, Integer> places = new TreeMap<>();
        anyOrder().subList(0, 2).forEach(node -> places.put(node, random.nextInt(2)));
        rules = rules.with(NodeAffinityRule.of("places", List.of(sid(0)), places, chance(60)));
      }
      if (guests >= 3 && chance(60)) {
        Affinity affinity = chance(70) ? Affinity.NEGATIVE : Affinity.POSITIVE;
        rules = rules.with(ResourceAffinityRule.of("pair", List.of(sid(1), sid(2)), affinity));
      }
      if (guests >= 5 && chance(50)) {
        Affinity affinity = chance(50) ? Affinity.NEGATIVE : Affinity.POSITIVE;
        rules = rules.with(ResourceAffinityRule.of("others", List.of(sid(3), sid(4)), affinity));
      }
      return rules;
    }

    private Fault fault(Kind kind, boolean mayLie) {
      NodeName node = node();
      return switch (kind) {
        case POWER_CUT -> new PowerCut(node);
        case TWO_POWER_CUTS -> new TwoPowerCuts(node, node());
        case COLD_START -> new ColdStart(anyOrder(), random.nextInt(30_000));
        case PARTITION -> {
          TreeSet<NodeName> apart = new TreeSet<>();
          for (int i = random.nextInt(1, nodes); i > 0; i--) {
            apart.add(node());
          }
          yield new Partition(apart);
        }
        case DROP_ONE_WAY -> new DropOneWay(node, node());
        case DAEMON_CRASH -> new DaemonCrash(node, random.nextInt(STEPS_MAX));
        case PAUSED_PROCESS ->
            new PausedProcess(
                node, random.nextInt(STEPS_MAX), random.nextInt(PAUSE_MIN_MS, PAUSE_MAX_MS));
        case SLOW_BMC -> new SlowBmc(node, random.nextInt(1_000, 60_000));
        case DEAD_BMC -> new DeadBmc(node);
        case FAILING_BMC -> new FailingBmc(node);
        case UNTRUE_BMC ->
            mayLie ? new LyingBmc(node) : chance(50) ? new FickleBmc(node) : new BouncingBmc(node);
        case CLOCK_STEP -> new ClockStep(node, random.nextInt(-7_200_000, 7_200_000));
        case SLOW_FILES -> new SlowFiles(node, random.nextInt(50, chance(50) ? 15_000 : 3_000));
        case FAILING_FILES -> new FailingFiles(node);
        case BROKEN_WATCHDOG -> new BrokenWatchdog(node);
        case DISTURBED_RESULTS ->
            new DisturbedResults(node, SimNode.Results.values()[random.nextInt(1, 4)]);
        case UNSTARTABLE_GUEST -> new UnstartableGuest(guest(), node);
        case ORDERLY_END ->
            new OrderlyEnd(
                node,
                new ShutdownRequest(
                    ShutdownRequest.Kind.values()[random.nextInt(3)],
                    ShutdownRequest.Policy.values()[random.nextInt(4)]));
        case ROLLING_UPGRADE ->
            new RollingUpgrade(
                anyOrder(),
                random.nextInt(5_000, 40_000),
                chance(80) ? Profile.FAST : Profile.COMPATIBLE);
        case MAINTENANCE -> new Maintenance(node, node());
        case DISARMED -> new Disarmed(node, chance(50) ? Disarm.Mode.FREEZE : Disarm.Mode.IGNORE);
        case STOPPED_GUEST -> new StoppedGuest(node, guest());
        case MOVED_GUEST -> new MovedGuest(node, guest(), node());
      };
    }
  }
}
