package org.quorate.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.SelfFencing;
import org.quorate.ha.fencing.FencingDuty;
import org.quorate.ha.hold.ResumeRule;
import org.quorate.ha.lrm.ShutdownRequest;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.cluster.ClusterRun.Rules;
import org.quorate.simulator.cluster.fault.IsolatedNode;
import org.quorate.simulator.cluster.fault.PausedFileSystem;
import org.quorate.simulator.cluster.fault.StoppedFileSystem;
import org.quorate.simulator.ha.Plan;
import org.quorate.simulator.ha.Plan.Trouble;
import org.quorate.simulator.ha.Run;
import org.quorate.simulator.ha.fault.AnsweringNodes;
import org.quorate.simulator.ha.fault.DaemonCrash;
import org.quorate.simulator.ha.fault.FailingHolds;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.Maintenance;
import org.quorate.simulator.ha.fault.MovedBack;
import org.quorate.simulator.ha.fault.NetworkOutage;
import org.quorate.simulator.ha.fault.NetworkOutage.Part;
import org.quorate.simulator.ha.fault.OrderlyEnd;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.fault.QueuedWrites;
import org.quorate.simulator.ha.fault.SlowFiles;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;
import org.quorate.testing.Seeds;

/**
 * An outage pauses guests instead of rebooting them, and each rule of a hold is needed. Every node
 * has a VM and a container; two nodes have a QDevice.
 */
class HeldGuestsTest {
  /** Of the cluster's size, its fence devices, the outage's length and the storage. */
  private static final int COMBINATIONS = 3 * 2 * 3 * 2;

  private static final int OUTAGES = Seeds.repetitions(3, COMBINATIONS);
  private static final int CLUSTERS = Seeds.repetitions(1, 6);
  private static final int SEEDS_MAX = 12;
  private static final long FROM_MS = Plans.TROUBLE_FROM_MS;
  private static final NodeName NODE2 = node(2);
  private static final ServiceId VM = new ServiceId("vm", "102");
  private static final Fault ISOLATED = new IsolatedNode(NODE2);

  /** No host loses power, no guest boots twice, and none stays held for 5 s with quorum. */
  private static final class OnlyPauses extends Invariant {
    private final Map<SimNode, Long> inquorateMs = new HashMap<>();

    @Override
    public void after(World world) {
      for (SimNode node : world.nodes()) {
        check(node.lostPowerMs() < 0, () -> node.name + " was reset or powered off");
        if (!(world.around.witness() ? node.hasOpenEpoch() : node.quorate())) {
          inquorateMs.put(node, node.nowMs());
        }
      }
    }

    @Override
    public void released(World world, SimNode node, ServiceId guest, long suspendedMs) {
      long waitedMs = node.nowMs() - Math.max(suspendedMs, inquorateMs.get(node));

      check(waitedMs <= 5_000, () -> guest + " resumes " + waitedMs + " ms after quorum");
    }

    @Override
    public void started(World world, SimNode node, ServiceId guest, Witnesses.Cause cause) {
      check(node.nowMs() < FROM_MS, () -> guest + " boots again on " + node.name);
    }
  }

  private static NodeName node(int id) {
    return new NodeName("node" + id);
  }

  private static Plan plan(int nodes, boolean devices, Trouble... troubles) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (int id = 1; id <= nodes; id++) {
      ServiceConfig config = ServiceConfig.of(RequestedState.STARTED, node(id));
      services.put(new ServiceId("vm", "10" + id), config);
      services.put(new ServiceId("ct", "20" + id), config);
    }
    return Plans.plan(
        World.Shape.of(nodes, services, devices).within(new Surroundings(Sites.NONE, nodes == 2)),
        List.of(troubles));
  }

  private static int nodes(long seed) {
    return List.of(2, 3, 5).get(Math.floorMod(seed, 3));
  }

  /** Six consecutive seeds have each size with and without fence devices. */
  private static Plan planOf(long seed, Trouble... troubles) {
    return plan(nodes(seed), seed % 2 == 0, troubles);
  }

  private static LongStream seeds(int count) {
    return LongStream.range(0, count).map(i -> i + 1);
  }

  private static Trouble during(int fromSeconds, int untilSeconds, Fault fault) {
    return new Trouble(FROM_MS + fromSeconds * 1000L, FROM_MS + untilSeconds * 1000L, fault);
  }

  /** node2 returns 20 s after the others. */
  private static Trouble outage(Part... also) {
    return during(
        0,
        60,
        new NetworkOutage(
            Map.of(node(1), 40_000L, NODE2, 60_000L, node(3), 40_000L), Set.of(also)));
  }

  /** The events of a run without a violation. */
  private static String story(long seed, Plan plan, Invariant... more) {
    List<String> lines = new ArrayList<>();
    Run.Report report = ClusterRun.of(seed, plan, Rules.ALL, null, lines::add, more);
    String story = String.join("\n", lines);
    assertThat(report.violation()).as("seed %d: %s%n%s", seed, report.violation(), story).isEmpty();
    return story;
  }

  private static String violation(long seed, Plan plan, BrokenRules broken, Invariant... more) {
    Rules rules = new Rules(broken, Rules.ALL.files(), Rules.ALL.mtime());
    return ClusterRun.of(seed, plan, rules, null, null, more).violation().orElse("");
  }

  /** Finds a seed with that violation, and returns its story with the rule. */
  private static String assertNeeded(Plan plan, BrokenRules broken, String expected) {
    OptionalLong found =
        LongStream.rangeClosed(1, SEEDS_MAX)
            .filter(seed -> violation(seed, plan, broken).matches(expected))
            .findFirst();

    assertThat(found).as("a seed in which the broken rule causes %s", expected).isPresent();
    return story(found.getAsLong(), plan);
  }

  private static BrokenRules misreading(UnaryOperator<ResumeRule.Facts> change) {
    return new BrokenRules() {
      @Override
      public ResumeRule.Facts resumeFacts(ResumeRule.Facts really) {
        return change.apply(really);
      }
    };
  }

  /** The seed also decides which node is master, and which ones are late. */
  private static Plan outageOfAllLinks(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    long shortestMs = List.of(15_000, 100_000, 600_000).get(Math.floorMod(seed + seed / 6, 3));
    Map<NodeName, Long> downMs = new TreeMap<>();
    for (int id = 1; id <= nodes(seed); id++) {
      downMs.put(node(id), shortestMs + Math.clamp(random.nextInt(-20_000, 40_000), 0, 20_000));
    }
    Set<Part> also =
        Stream.of(Part.SECOND_NETWORK, Part.BMC)
            .filter(_ -> random.nextBoolean())
            .collect(Collectors.toCollection(TreeSet::new));
    also.add(Part.QDEVICE); // otherwise one node keeps quorum, and takes the guests over
    if ((seed / 18 + seed % 6 / 3) % 2 == 0) {
      also.add(Part.STORAGE);
    }
    NetworkOutage outage = new NetworkOutage(downMs, also);
    long untilMs = FROM_MS + outage.lastsMs();
    return planOf(
        seed,
        new Trouble(FROM_MS, untilMs, outage),
        new Trouble(0, untilMs, AnsweringNodes.RELIABLY));
  }

  @Test
  void anOutageOfAllLinksOnlyPausesTheGuests() {
    assertThat(seeds(OUTAGES))
        .allSatisfy(seed -> story(seed, outageOfAllLinks(seed), new OnlyPauses()));
  }

  @Test
  void theGuestsOfAnIsolatedNodeResumeIfItReturnsBeforeTheirFailover() {
    assertThat(seeds(CLUSTERS))
        .allSatisfy(seed -> {
          Plan plan = plan(nodes(seed), false, during(0, nodes(seed) == 2 ? 24 : 16, ISOLATED));
          assertThat(story(seed, plan, new OnlyPauses()))
              .contains("vm:102 resumes on node2", "ct:202 resumes on node2");
        });
  }

  @Test
  void aStalledFileSystemPausesOnlyTheGuestsOfItsNode() {
    assertThat(seeds(CLUSTERS))
        .allSatisfy(seed -> {
          SplittableRandom random = new SplittableRandom(seed);
          Fault stall =
              random.nextBoolean() ? new PausedFileSystem(NODE2) : new StoppedFileSystem(NODE2);
          assertThat(story(seed, planOf(seed, during(0, random.nextInt(22, 60), stall))))
              .contains("vm:102 is held on node2")
              .doesNotContain("loses power");
        });
  }

  @Test
  void aNodeThatAnswersOnAnotherNetworkIsNotPoweredOff() {
    assertThat(seeds(CLUSTERS))
        .allSatisfy(seed -> {
          Plan plan =
              plan(
                  nodes(seed),
                  true,
                  during(-1, 50, AnsweringNodes.RELIABLY),
                  during(0, 40, ISOLATED));
          assertThat(story(seed, plan))
              .containsSubsequence(
                  "vm:102 is held",
                  "guests-held",
                  "config of vm:102 moves",
                  "node2 discards vm:102")
              .doesNotContain("loses power");
        });
  }

  @Test
  void aHoldOutlastsACrashAndAPauseOfTheDaemon() {
    Plan plan =
        plan(
            3,
            true,
            outage(Part.STORAGE),
            during(20, 21, new DaemonCrash(NODE2, 0)),
            during(28, 55, new PausedProcess(NODE2, 0, 25_000)));
    assertThat(story(1, plan, new OnlyPauses()))
        .containsSubsequence("writes are blocked", "daemon dies", "daemon hangs", "vm:102 resumes");
  }

  @Test
  void aGuestThatCannotBeSuspendedIsKilled() {
    assertThat(
            story(
                1,
                plan(
                    3,
                    false,
                    outage(),
                    during(0, 40, new FailingHolds(NODE2, HeldGuests.Step.SUSPEND)))))
        .contains("vm:102 ended on node2", "vm:101 resumes")
        .doesNotContain("loses power");
  }

  @Test
  void aShutdownDiscardsTheHeldGuests() {
    ShutdownRequest reboot =
        new ShutdownRequest(ShutdownRequest.Kind.REBOOT_NODE, ShutdownRequest.Policy.CONDITIONAL);
    assertThat(story(1, plan(3, false, outage(), during(20, 21, new OrderlyEnd(NODE2, reboot)))))
        .contains("node2 discards vm:102: its node shuts down")
        .doesNotContain("vm:102 resumes");
  }

  @Test
  void aKillInsteadOfAHoldIsNoticed() {
    BrokenRules killing =
        new BrokenRules() {
          @Override
          public boolean holdsGuests() {
            return false;
          }
        };
    assertNeeded(plan(3, false, outage()), killing, "GuestsKeepMemory .*");
  }

  @Test
  void aResumeOnQuorumWithoutALeaseIsNoticed() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public boolean leasedForResume(boolean really) {
            return true;
          }
        };
    assertNeeded(
        plan(3, false, during(0, 16, ISOLATED)),
        hasty,
        "WatchdogArmedWhileActive .* was resumed .*");
  }

  @Test
  void aGuestThatWasMovedAwayAndBackResumesIfOnlyItsDirectoryCounts() {
    BrokenRules trusting =
        misreading(facts ->
            new ResumeRule.Facts(
                facts.leased(), facts.complete(), facts.now(), facts.now(), facts.state()));
    assertThat(
            assertNeeded(
                plan(3, false, during(0, 45, new MovedBack(NODE2, VM))),
                trusting,
                "NoStaleResume .*"))
        .contains("node2 discards vm:102: its configuration was moved or changed");
  }

  @Test
  void queuedWritesFollowAFailoverUnlessTheyAreBlockedUntilTheReset() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public boolean holdIsProven(boolean drainedOrBlocked, boolean suspended) {
            return suspended;
          }
        };
    assertThat(
            assertNeeded(
                plan(3, false, during(0, 40, ISOLATED), during(0, 40, new QueuedWrites(NODE2))),
                hasty,
                "NoStartBeforeProof .*"))
        .containsSubsequence(
            "writes are blocked",
            "config of vm:102 moves",
            "node2 discards vm:102",
            "are still queued");
  }

  @Test
  void aConfirmationBeforeTheHoldIsProvenIsNoticed() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public SelfFencing selfFencing(SelfFencing really) {
            return really == SelfFencing.PENDING ? SelfFencing.DONE : really;
          }
        };
    assertNeeded(
        plan(3, true, during(-1, 30, AnsweringNodes.RELIABLY), during(0, 30, ISOLATED)),
        hasty,
        "NoStartBeforeProof .*");
  }

  @Test
  void aLateNodeIsPoweredOffUnlessTheOthersWaitForIt() {
    BrokenRules impatient =
        new BrokenRules() {
          @Override
          public FencingDuty.Memory fencingMemory(FencingDuty.Memory really) {
            return new FencingDuty.Memory(
                really.lostSinceMs(),
                really.leased(),
                FencingDuty.Memory.initial().outage(),
                really.proven(),
                really.firstProofs(),
                really.uncoveredSinceMs());
          }
        };
    Plan plan = plan(3, true, outage());
    assertThat(violation(1, plan, impatient, new OnlyPauses()))
        .endsWith("node2 was reset or powered off");
    story(1, plan, new OnlyPauses());
  }

  /** The guest waits in recovery until node1 leaves maintenance, and the master is slow. */
  private static Optional<String> returnDuringRecovery(int seconds, BrokenRules rules) {
    Plan plan =
        Plans.plan(
            World.Shape.of(3, Map.of(VM, ServiceConfig.of(RequestedState.STARTED, NODE2)), false),
            List.of(
                during(-20, 50, new Maintenance(node(1), node(1))),
                during(-20, 50, new Maintenance(node(3), node(3))),
                during(0, 50 + seconds, ISOLATED),
                during(45, 80, new SlowFiles(node(1), 1_000)),
                during(45, 80, new SlowFiles(node(3), 1_000))));
    return Run.of(1, plan, Run.Terms.usual().breaking(rules).checkingOnly(new NoStartBeforeProof()))
        .violation();
  }

  @Test
  void aResumeWhileTheServiceIsInRecoveryIsNoticed() {
    BrokenRules blind =
        misreading(facts ->
            new ResumeRule.Facts(
                facts.leased(), facts.complete(), facts.before(), facts.now(), Optional.empty()));
    int seconds =
        IntStream.range(0, 20)
            .filter(late -> returnDuringRecovery(late, blind).isPresent())
            .findFirst()
            .orElseThrow();
    assertThat(returnDuringRecovery(seconds, BrokenRules.NONE)).isEmpty();
  }
}
