package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.fault.DropOneWay;
import org.quorate.simulator.ha.fault.FailingHolds;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.PausedProcess;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.WitnessLoss;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.HeldGuests;
import org.quorate.simulator.ha.world.SimNode;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.Witnesses;
import org.quorate.simulator.ha.world.World;
import org.quorate.testing.Seeds;

/** Two nodes, a witness and no fence device: leases decide. Each node runs one guest. */
class TwoNodesTest {
  private static final int SEEDS = 20;
  private static final long FAULT_MS = 100_000;
  private static final long HEALED_MS = 390_000;
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");

  private static final World.Shape SHAPE =
      World.Shape.of(
              2,
              Map.of(
                  new ServiceId("vm", "101"), ServiceConfig.of(RequestedState.STARTED, ONE),
                  new ServiceId("vm", "102"), ServiceConfig.of(RequestedState.STARTED, TWO)),
              false)
          .within(new Surroundings(Sites.NONE, true));

  /** Records how long after the fault guests were started, until it is healed. */
  private static final class Starts extends Invariant {
    final List<Long> afterMs = new ArrayList<>();

    @Override
    public void started(World world, SimNode node, ServiceId guest, Witnesses.Cause cause) {
      if (cause.atMs() > FAULT_MS && cause.atMs() < HEALED_MS) {
        afterMs.add(cause.atMs() - FAULT_MS);
      }
    }
  }

  private static Plan.Trouble lasting(Fault fault) {
    return new Plan.Trouble(FAULT_MS, HEALED_MS, fault);
  }

  private static Stream<List<Long>> startsAfterPowerCut(
      NodeName node, BrokenRules rules, Fault... more) {
    Plan plan =
        new Plan(
            SHAPE,
            Stream.concat(Stream.of(new PowerCut(node)), Stream.of(more))
                .map(TwoNodesTest::lasting)
                .toList());
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(seed -> {
          Starts starts = new Starts();
          var unused = Run.of(seed, plan, Run.Terms.usual().breaking(rules).checkingOnly(starts));
          return starts.afterMs;
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"node1", "node2"})
  void onlyTheLostGuestIsStartedAndWithinFortySimulatedSeconds(String lost) {
    assertThat(startsAfterPowerCut(new NodeName(lost), BrokenRules.NONE))
        .allSatisfy(afterMs ->
            assertThat(afterMs)
                .singleElement()
                .satisfies(ms -> assertThat(ms).isBetween(33_000L, 40_000L)));
  }

  @Test
  void aLeaseThatEndsBeforeTheWitnessVotesStopsTheSurvivorsGuest() {
    BrokenRules impatient =
        new BrokenRules() {
          @Override
          public boolean outlastsTheWitness() {
            return false;
          }
        };
    Fault killing = new FailingHolds(ONE, HeldGuests.Step.SUSPEND); // a hold would need no start
    assertThat(startsAfterPowerCut(TWO, BrokenRules.NONE, killing))
        .allMatch(afterMs -> afterMs.size() == 1);
    assertThat(startsAfterPowerCut(TWO, impatient, killing))
        .anyMatch(afterMs -> afterMs.size() > 1);
  }

  private static Stream<Arguments> attacks() {
    Plan.Trouble apart = lasting(new Partition(Set.of(TWO)));
    WitnessLoss restart = new WitnessLoss(Set.of(ONE, TWO));
    return Stream.of(
        Arguments.of("a partition", List.of(apart)),
        Arguments.of("a one-way cut", List.of(lasting(new DropOneWay(ONE, TWO)))),
        Arguments.of(
            "a node loses both others", List.of(apart, lasting(new WitnessLoss(Set.of(ONE))))),
        Arguments.of(
            "the vote moves during the lease",
            List.of(apart, new Plan.Trouble(110_000, HEALED_MS, new WitnessLoss(Set.of(ONE))))),
        Arguments.of(
            "the witness restarts", List.of(apart, new Plan.Trouble(104_000, 119_000, restart))),
        Arguments.of(
            "the loser's daemon is paused",
            List.of(apart, new Plan.Trouble(99_000, 130_000, new PausedProcess(TWO, 0, 25_000)))));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("attacks")
  void everyInvariantHolds(String what, List<Plan.Trouble> troubles) {
    for (long seed = 1; seed <= Seeds.repetitions(6, SEEDS); seed++) {
      assertThat(Run.of(seed, new Plan(SHAPE, troubles), Run.Terms.usual()).violation())
          .as("%s, seed %d", what, seed)
          .isEmpty();
    }
  }

  @Test
  void countingFromBeforeTheLossIsNoticed() {
    BrokenRules early =
        new BrokenRules() {
          @Override
          public long formingMs(long reallyMs) {
            return reallyMs + 20_000;
          }
        };
    Plan plan = new Plan(SHAPE, List.of(lasting(new Partition(Set.of(TWO)))));
    assertThat(LongStream.rangeClosed(1, SEEDS))
        .anyMatch(seed ->
            Run.of(
                    seed,
                    plan,
                    Run.Terms.usual().breaking(early).checkingOnly(new NoStartBeforeProof()))
                .violation()
                .isPresent());
  }
}
