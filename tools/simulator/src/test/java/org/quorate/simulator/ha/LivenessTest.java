package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.ha.PresenceHistory;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.fault.BrokenWatchdog;
import org.quorate.simulator.ha.fault.ColdStart;
import org.quorate.simulator.ha.fault.FailingMigrations;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.FullRootDisk;
import org.quorate.simulator.ha.fault.FullStorage;
import org.quorate.simulator.ha.fault.LateStorage;
import org.quorate.simulator.ha.fault.Maintenance;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.WitnessLoss;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoFlapping;
import org.quorate.simulator.ha.invariant.NoGuestLeftDown;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.invariant.OneManager;
import org.quorate.simulator.ha.invariant.OneOwnerPerGuest;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Demands;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/**
 * Each fault leaves no guest down that could run, and a mutant for each shows that this is checked.
 */
class LivenessTest {
  private static final int SEEDS = 5;
  private static final long FROM_MS = 90_000;

  /** The lease of 25 s, a poll of the locks before and after, and the start. */
  private static final long LEASE_PATIENCE_MS = 35_000;

  private static final ServiceId GUEST = new ServiceId("vm", "100");
  private static final List<NodeName> NODES = List.of(node(1), node(2), node(3));

  private final List<String> story = new ArrayList<>();

  private static NodeName node(int id) {
    return new NodeName("node" + id);
  }

  /** A guest on each node, so that one of them is on the master's. */
  private static World.Shape shape(int nodes, boolean withBmc) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (int id = 1; id <= nodes; id++) {
      services.put(
          new ServiceId("vm", String.valueOf(99 + id)),
          ServiceConfig.of(RequestedState.STARTED, node(id)));
    }
    return World.Shape.of(nodes, services, withBmc);
  }

  private static Plan.Trouble lasting(Fault fault) {
    return new Plan.Trouble(FROM_MS, Run.HEALED_AT_MS, fault);
  }

  /** The names of the invariants that the seeds break. */
  private List<String> broken(Plan plan, long patienceMs, BrokenRules rules) {
    List<String> broken = new ArrayList<>();
    for (long seed = 1; seed <= SEEDS; seed++) {
      List<Invariant> invariants =
          List.of(
              new NoGuestLeftDown(patienceMs),
              new OneOwnerPerGuest(),
              new NoStartBeforeProof(),
              new OneManager(),
              new NoFlapping());
      Run.of(seed, plan, new Run.Terms(rules, invariants, null, story::add))
          .violation()
          .ifPresent(broken::add);
    }
    return broken;
  }

  private void assertHoldsUnlessBroken(Plan plan, long patienceMs, BrokenRules mutant) {
    assertThat(broken(plan, patienceMs, BrokenRules.NONE)).isEmpty();
    int honest = story.size();
    assertThat(broken(plan, patienceMs, mutant))
        .anyMatch(text -> text.startsWith("NoGuestLeftDown"));
    story.subList(honest, story.size()).clear();
  }

  private static BrokenRules watchingNobody() {
    return new BrokenRules() {
      @Override
      public PresenceHistory attendance(PresenceHistory really) {
        return PresenceHistory.UNKNOWN;
      }
    };
  }

  @Test
  void aMemberThatLostItsLeaseLosesItsGuestsAsFastAsANodeThatIsCutOff() {
    Plan plan = new Plan(shape(3, true), List.of(lasting(new FullRootDisk(node(1)))));

    assertHoldsUnlessBroken(plan, LEASE_PATIENCE_MS, watchingNobody());

    assertThat(story)
        .as("it was the master in some runs")
        .anyMatch(line -> line.contains("lapsed lock ha_manager_lock"));
    assertThat(story).noneMatch(line -> line.contains("loses power"));
  }

  @Test
  void aNodeThatBootsWithoutItsWatchdogLosesItsGuests() {
    List<Plan.Trouble> troubles =
        List.of(
            lasting(new BrokenWatchdog(node(1))),
            new Plan.Trouble(FROM_MS + 1, FROM_MS + 500, new ColdStart(NODES, 0)));

    assertHoldsUnlessBroken(
        new Plan(shape(3, true), troubles), 2 * LEASE_PATIENCE_MS, watchingNobody());
  }

  @Test
  void breakingAMembersLockBeforeItsPromiseEndsRunsAGuestTwice() {
    BrokenRules hasty =
        new BrokenRules() {
          @Override
          public LrmStatus promiseOfAMember(LrmStatus really) {
            return really.promising(OptionalLong.of(2_000));
          }
        };

    assertThat(
            broken(
                new Plan(shape(3, true), List.of(lasting(new FullRootDisk(node(1))))),
                LEASE_PATIENCE_MS,
                hasty))
        .anyMatch(text -> text.startsWith("NoStartBeforeProof"));
  }

  @Test
  void guestsWaitForStorageThatComesLateAndStartByThemselves() {
    Plan plan =
        new Plan(shape(3, true), List.of(new Plan.Trouble(FROM_MS, 240_000, new LateStorage())));

    assertHoldsUnlessBroken(
        plan,
        15_000,
        new BrokenRules() {
          @Override
          public boolean findsObstacle(boolean really) {
            return false;
          }
        });

    assertThat(story).noneMatch(line -> line.contains("cannot be started"));
  }

  @Test
  void guestsStartWhenAFullStorageHasRoomAgain() {
    Plan plan =
        new Plan(
            shape(3, true), List.of(new Plan.Trouble(FROM_MS, 200_000, new FullStorage(NODES))));

    assertHoldsUnlessBroken(
        plan,
        15_000,
        new BrokenRules() {
          @Override
          public boolean checksAgain() {
            return false;
          }
        });
  }

  @Test
  void aGuestThatWaitsOnItsNodeMovesToOneThatCanStartIt() {
    Plan plan =
        new Plan(shape(3, true), List.of(lasting(new FullStorage(List.of(node(1), node(2))))));

    assertHoldsUnlessBroken(plan, 45_000, knowingNoPlaces());
  }

  @Test
  void aGuestWithLocalDisksWaitsForItsNodeAndStartsThere() {
    World.Shape shape = shape(3, true).with(Demands.NONE.withLocalDisks(Map.of(GUEST, node(1))));
    Plan plan = new Plan(shape, List.of(new Plan.Trouble(FROM_MS, 150_000, new PowerCut(node(1)))));

    assertHoldsUnlessBroken(plan, 30_000, knowingNoPlaces());

    assertThat(story).noneMatch(line -> line.matches(".*config of vm:100 moves node1 -> node[23]"));
  }

  private static BrokenRules knowingNoPlaces() {
    return new BrokenRules() {
      @Override
      public StartConstraints starts(StartConstraints really) {
        return StartConstraints.NONE;
      }
    };
  }

  @Test
  void aMajorityRecoversGuestsWhileTheWitnessIsAway() {
    World.Shape shape = shape(4, true).within(new Surroundings(Sites.NONE, true));
    WitnessLoss witness = new WitnessLoss(Set.of(node(1), node(2), node(3), node(4)));
    Plan plan =
        new Plan(
            shape,
            List.of(
                lasting(witness),
                new Plan.Trouble(120_000, Run.HEALED_AT_MS, new PowerCut(node(1)))));

    assertHoldsUnlessBroken(
        plan,
        30_000,
        new BrokenRules() {
          @Override
          public boolean goesOnWithoutWitness() {
            return false;
          }
        });
  }

  /** No fence device, and with lms no lease: the lost node's two locks must expire concurrently. */
  @Test
  void aSurvivorCountsFromTheLossThoughItBecomesMasterLater() {
    World.Shape shape = shape(3, false).within(new Surroundings(Sites.NONE, true));
    Plan plan = new Plan(shape, List.of(lasting(new PowerCut(node(2)))));

    assertHoldsUnlessBroken(plan, 135_000, watchingNobody());
  }

  @Test
  void aMemberWithAFullDiskLosesItsGuestsInAClusterWithAQDevice() {
    World.Shape shape = shape(2, false).within(new Surroundings(Sites.NONE, true));
    Plan plan = new Plan(shape, List.of(lasting(new FullRootDisk(node(1)))));

    assertHoldsUnlessBroken(plan, NoGuestLeftDown.PATIENCE_MS, watchingNobody());
  }

  @Test
  void aFailedReturnFromMaintenanceIsRetriedWithPauses() {
    List<Plan.Trouble> troubles =
        List.of(
            new Plan.Trouble(FROM_MS, 150_000, new Maintenance(node(1), node(1))),
            new Plan.Trouble(140_000, 300_000, new FailingMigrations(node(1))));
    List<String> trace = new ArrayList<>();

    assertThat(
            Run.of(1, new Plan(shape(3, true), troubles), Run.Terms.usual().traced(trace::add))
                .violation())
        .isEmpty();

    assertThat(trace.stream().filter(line -> line.contains("maintenance_return")).count())
        .isBetween(3L, 7L);
    assertThat(
            trace.stream()
                .filter(line -> line.contains("config of vm:100 moves"))
                .toList()
                .getLast())
        .endsWith("-> node1");
  }
}
