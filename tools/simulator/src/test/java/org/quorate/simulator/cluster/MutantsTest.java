package org.quorate.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.wire.Heartbeat;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.cluster.ClusterRun.Rules;
import org.quorate.simulator.cluster.fault.CorosyncCrash;
import org.quorate.simulator.cluster.fault.HungDisk;
import org.quorate.simulator.cluster.fault.IsolatedNode;
import org.quorate.simulator.cluster.fault.PausedCorosync;
import org.quorate.simulator.cluster.fault.PausedFileSystem;
import org.quorate.simulator.cluster.fault.ReplacedNode;
import org.quorate.simulator.cluster.fault.StallingFileSystem;
import org.quorate.simulator.cluster.fault.StoppedFileSystem;
import org.quorate.simulator.ha.Plan;
import org.quorate.simulator.ha.Plan.Trouble;
import org.quorate.simulator.ha.fault.ClockStep;
import org.quorate.simulator.ha.fault.FailingHolds;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.LateChanges;
import org.quorate.simulator.ha.fault.PausedApi;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.QueuedWrites;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/**
 * Each story violates an invariant when one rule of the product is switched off, and none with that
 * rule. No node has a fence device, so that only leases protect the guests.
 */
class MutantsTest {
  /** Who leads the epoch and who becomes master depends on the seed. */
  private static final int SEEDS_MAX = 40;

  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");

  private static final Rules WITHOUT_HEARTBEATS =
      files(
          new org.quorate.simulator.clusterfs.world.BrokenRules() {
            @Override
            public boolean carries(int host, Group group, byte[] message) {
              return group != Group.ACK || !Heartbeat.matches(message);
            }
          });

  private static final Rules WITHOUT_BACK_OFF =
      files(
          new org.quorate.simulator.clusterfs.world.BrokenRules() {
            @Override
            public org.quorate.clusterfs.epoch.Rules rules() {
              return org.quorate.clusterfs.epoch.Rules.WITHOUT_BACK_OFF;
            }
          });

  private static Rules files(org.quorate.simulator.clusterfs.world.BrokenRules broken) {
    return new Rules(Rules.ALL.ha(), broken, Rules.ALL.mtime());
  }

  private static Rules ha(Rules others, BrokenRules broken) {
    return new Rules(broken, others.files(), others.mtime());
  }

  /** Two nodes have a QDevice. */
  private static Plan plan(int nodes, List<NodeName> homes, int seconds, Fault... faults) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    homes.forEach(home ->
        services.put(
            new ServiceId("vm", String.valueOf(100 + services.size())),
            ServiceConfig.of(RequestedState.STARTED, home)));
    World.Shape shape =
        World.Shape.of(nodes, services, false).within(new Surroundings(Sites.NONE, nodes == 2));
    long fromMs = Plans.TROUBLE_FROM_MS;
    return Plans.plan(
        shape,
        Stream.of(faults)
            .map(fault -> new Trouble(fromMs, fromMs + seconds * 1000L, fault))
            .toList());
  }

  private static Plan threeGuests(int seconds, Fault... faults) {
    return plan(3, List.of(NODE1, NODE2, NODE3), seconds, faults);
  }

  private static String violation(long seed, Plan plan, Rules rules) {
    return ClusterRun.of(seed, plan, rules, null, null).violation().orElse("");
  }

  /** Finds a seed with that violation, and returns its story with the rule. */
  private static List<String> assertNeeded(Plan plan, Rules with, Rules without, String expected) {
    OptionalLong found =
        LongStream.rangeClosed(1, SEEDS_MAX)
            .filter(seed -> violation(seed, plan, without).matches(expected))
            .findFirst();
    assertThat(found).as("a seed in which the broken rule causes %s", expected).isPresent();
    long seed = found.getAsLong();
    List<String> story = new ArrayList<>();
    assertThat(ClusterRun.of(seed, plan, with, null, story::add).violation())
        .as("seed %d", seed)
        .isEmpty();
    return story;
  }

  @Test
  void aKilledVmsQueuedWritesFollowItsFailoverUnlessItsHostIsReset() {
    Rules blind =
        ha(
            Rules.ALL,
            new BrokenRules() {
              @Override
              public boolean seesQueuedWrites() {
                return false;
              }
            });

    assertThat(
            assertNeeded(
                threeGuests(
                    50,
                    new QueuedWrites(NODE3),
                    new FailingHolds(NODE3, HeldGuests.Step.BLOCK),
                    new IsolatedNode(NODE3)),
                Rules.ALL,
                blind,
                "NoStartBeforeProof .*vm:102.*"))
        .anyMatch(line -> line.contains("node3's watchdog resets it"))
        .anyMatch(line -> line.contains("config of vm:102 moves node3"));
  }

  @Test
  void aPausedLeaderStopsEveryGuestUnlessItIsExcluded() {
    assertNeeded(
        threeGuests(15, new PausedFileSystem(NODE1)),
        Rules.ALL,
        WITHOUT_HEARTBEATS,
        "MinorityStopsNothing .* was stopped on node[23].*");
  }

  @Test
  void aPausedLeaderPreventsTheFailoverOfItsGuestUnlessItIsExcluded() {
    assertThat(
            assertNeeded(
                plan(3, List.of(NODE1), 110, new PausedFileSystem(NODE1)),
                Rules.ALL,
                WITHOUT_HEARTBEATS,
                "MinorityPreventsNoFailover .*"))
        .anyMatch(line -> line.contains("config of vm:100 moves node1"));
  }

  @Test
  void aPausedApiKeepsAGuestThatFailsOverToItsNodeUnlessTheStartCheckNoticesIt() {
    Rules blind =
        ha(
            Rules.ALL,
            new BrokenRules() {
              @Override
              public boolean findsObstacle(boolean really) {
                return false;
              }
            });

    List<String> story =
        assertNeeded(
            plan(5, List.of(NODE3), 110, new PausedApi(NODE1), new IsolatedNode(NODE3)),
            Rules.ALL,
            blind,
            "MinorityPreventsNoFailover .*");
    assertThat(story).anyMatch(line -> line.contains("config of vm:100 moves node1"));
  }

  @Test
  void theLeadersHungDiskStopsEveryGuestIfTheOrderWaitsForIt() {
    Rules waiting =
        files(
            new org.quorate.simulator.clusterfs.world.BrokenRules() {
              @Override
              public boolean waitsForDisk() {
                return true;
              }

              @Override
              public boolean carries(int host, Group group, byte[] message) {
                return WITHOUT_HEARTBEATS.files().carries(host, group, message);
              }
            });

    assertNeeded(
        threeGuests(15, new HungDisk(NODE1)),
        WITHOUT_HEARTBEATS,
        waiting,
        "MinorityStopsNothing .* was stopped on node[23].*");
  }

  /** Without heartbeats, the stall reaches the healthy master. */
  @Test
  void aMasterWhoseLeaseExpiresIsResetIfItReliesOnTheWatchdog() {
    Rules armed =
        ha(
            WITHOUT_HEARTBEATS,
            new BrokenRules() {
              @Override
              public boolean masterNeedsWatchdog(boolean really) {
                return true;
              }
            });

    assertNeeded(
        plan(3, List.of(NODE1), 15, new PausedFileSystem(NODE1)),
        WITHOUT_HEARTBEATS,
        armed,
        "MinorityStopsNothing .* node[23] was reset.*");
  }

  @Test
  void aStoppedDaemonStopsBothOfTwoNodesUnlessTheOtherContinuesWithTheQDevice() {
    Rules unaware =
        files(
            new org.quorate.simulator.clusterfs.world.BrokenRules() {
              @Override
              public List<Member> departed(List<Member> really) {
                return List.of();
              }
            });

    assertThat(
            assertNeeded(
                plan(2, List.of(NODE1, NODE2), 90, new StoppedFileSystem(NODE2)),
                Rules.ALL,
                unaware,
                "MinorityStopsNothing .* was stopped on node1.*"))
        .anyMatch(line -> line.contains("config of vm:101 moves node2"));
  }

  @Test
  void aDaemonThatKeepsStallingStopsTheOtherOfTwoNodesUnlessItStaysOut() {
    assertThat(
            assertNeeded(
                plan(2, List.of(NODE1, NODE2), 110, new StallingFileSystem(NODE2, 7_000, 15)),
                Rules.ALL,
                WITHOUT_BACK_OFF,
                "MinorityStopsNothing .* was stopped on node1.*"))
        .anyMatch(line -> line.contains("config of vm:101 moves node2"));
  }

  @Test
  void aDaemonThatKeepsStallingPreventsTheFailoverOfItsGuestUnlessItStaysOut() {
    assertNeeded(
        threeGuests(120, new StallingFileSystem(NODE2, 7_000, 15)),
        Rules.ALL,
        WITHOUT_BACK_OFF,
        "MinorityPreventsNoFailover .*");
  }

  /** No stall is long enough for an exclusion. */
  @Test
  void aStarvedLeaderStopsEveryGuestUnlessItLeaves() {
    assertNeeded(
        threeGuests(60, new StallingFileSystem(NODE1, 2_600, 2)),
        Rules.ALL,
        WITHOUT_BACK_OFF,
        "MinorityStopsNothing .* was stopped on node[23].*");
  }

  @Test
  void aGuestKeepsItsNodeIfTheDaemonRecoversBetweenItsStalls() {
    List<String> story = new ArrayList<>();
    Plan plan = plan(2, List.of(NODE1, NODE2), 110, new StallingFileSystem(NODE2, 7_000, 4_000));

    assertThat(ClusterRun.of(1, plan, Rules.ALL, null, story::add).violation()).isEmpty();
    assertThat(story).isNotEmpty().noneMatch(line -> line.contains("config of vm:101 moves"));
  }

  /** node1 boots with an outdated tree, and gets the vote while node2 reaches nobody. */
  @Test
  void aReadOnlyNodePowersTheOnlyCurrentOneOffIfItReliesOnItsQuorum() {
    Rules trusting =
        ha(
            Rules.ALL,
            new BrokenRules() {
              @Override
              public boolean mayBeOutdated(boolean really) {
                return false;
              }
            });
    Plan plan =
        Plans.plan(
            World.Shape.of(2, plan(2, List.of(NODE1, NODE2), 0).shape().services(), true)
                .within(new Surroundings(Sites.NONE, true)),
            List.of(
                new Trouble(70_000, 110_000, new PowerCut(NODE1)),
                new Trouble(105_000, 200_000, new IsolatedNode(NODE2))));

    for (Rules rules : List.of(Rules.ALL, trusting)) {
      List<String> story = new ArrayList<>();
      var unused = ClusterRun.of(1, plan, rules, null, story::add);
      assertThat(
              story.stream().anyMatch(line -> line.contains("node1 ledger of node2: fence-agent")))
          .as("%s", story)
          .isEqualTo(rules == trusting);
    }
  }

  /** What an administrator tries first on a node whose daemon hangs. */
  @Test
  void aRestartOfTheSickNodesCorosyncDoesNotStopTheOther() {
    for (NodeName sick : List.of(NODE1, NODE2)) {
      Plan plan =
          Plans.plan(
              plan(2, List.of(NODE1, NODE2), 0).shape(),
              List.of(
                  new Trouble(70_000, 170_000, new PausedFileSystem(sick)),
                  new Trouble(100_000, 101_000, new CorosyncCrash(sick))));
      assertThat(violation(1, plan, Rules.ALL)).as("%s", sick).isEmpty();
    }
  }

  @Test
  void aClockThatIsSetBackStopsGuestsIfARefreshWritesItsTime() {
    Rules naive = new Rules(Rules.ALL.ha(), Rules.ALL.files(), (_, nowSeconds) -> nowSeconds);

    assertNeeded(
        threeGuests(30, new ClockStep(NODE3, -60_000)),
        Rules.ALL,
        naive,
        "MinorityStopsNothing .* was stopped on node3.*");
  }

  @Test
  void aDeposedMastersStatusTakesEffectUnlessItDependsOnTheLock() {
    Rules unchecked =
        ha(
            Rules.ALL,
            new BrokenRules() {
              @Override
              public boolean writesDependOnLocks() {
                return false;
              }
            });

    assertNeeded(
        threeGuests(60, new LateChanges(NODE1)),
        Rules.ALL,
        unchecked,
        "OneManager .* of node1 took effect while the manager lock was held by node[23]");
  }

  /** node2's membership never changes, although node3 returns and is cut off again meanwhile. */
  @Test
  void aNodeWhoseCorosyncIsPausedMissesAReturnUnlessItWatchesTheLocks() {
    Rules untied =
        ha(
            Rules.ALL,
            new BrokenRules() {
              @Override
              public boolean tiesProofsToLocks() {
                return false;
              }
            });
    Plan plan =
        Plans.plan(
            plan(3, List.of(NODE3), 0).shape(),
            List.of(
                new Trouble(70_000, 76_000, new IsolatedNode(NODE3)),
                new Trouble(75_000, 92_000, new PausedCorosync(NODE2)),
                new Trouble(91_900, 130_000, new IsolatedNode(NODE3))));

    assertNeeded(plan, Rules.ALL, untied, "(NoStartBeforeProof|OneManager) .*");
  }

  @Test
  void aNodeIsRemovedAfterItsFailoverAndJoinsAgain() {
    List<String> story = new ArrayList<>();

    assertThat(
            ClusterRun.of(1, threeGuests(60, new ReplacedNode(NODE1)), Rules.ALL, null, story::add)
                .violation())
        .isEmpty();
    assertThat(story.stream().map(line -> line.strip().replaceFirst("^\\S+ +", "")))
        .containsSubsequence("node1 is removed from the cluster", "node1 is added to the cluster");
  }
}
