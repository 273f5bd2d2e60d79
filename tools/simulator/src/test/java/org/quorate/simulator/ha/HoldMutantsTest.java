package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.simulator.ha.ImpairedCluster.node;

import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.ha.impairment.Disturbances;
import org.quorate.simulator.ha.fault.LateSensor;
import org.quorate.simulator.ha.fault.NetworkOutage;
import org.quorate.simulator.ha.fault.SlowDrains;
import org.quorate.simulator.ha.fault.StorageAway;
import org.quorate.simulator.ha.invariant.Invariant;
import org.quorate.simulator.ha.invariant.MovesWhenItHelps;
import org.quorate.simulator.ha.invariant.NoEndlessHold;
import org.quorate.simulator.ha.invariant.NoNeedlessBarrier;
import org.quorate.simulator.ha.invariant.NoStaleRestart;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.Facilities;
import org.quorate.testing.Suite;

/** Held guests and their storage: each story passes, and violates an invariant with a mutant. */
class HoldMutantsTest {
  private static final int SEEDS_MAX = 2_000;

  private static final BrokenRules NO_DEADLINE =
      new BrokenRules() {
        @Override
        public boolean holdIsOverdue(boolean really) {
          return false;
        }
      };

  private static final BrokenRules TRUSTS_OLD_READINGS =
      new BrokenRules() {
        @Override
        public Disturbances disturbances(Disturbances really) {
          return Disturbances.NONE;
        }
      };

  private static final BrokenRules IGNORES_PROGRESS =
      new BrokenRules() {
        @Override
        public boolean drainMakesProgress(boolean really) {
          return false;
        }
      };

  /** One guest on node1, and no Corosync from second 60 to second 120. */
  private static ImpairedCluster outage(String options) {
    long ms = 60_000;
    return new ImpairedCluster(3, 1)
        .set("storage-grace=10" + options)
        .fault(60, 121, new NetworkOutage(Map.of(node(1), ms, node(2), ms, node(3), ms), Set.of()));
  }

  @Test
  void aHeldGuestLeavesANodeThatReturnsWithoutItsStorage() {
    ImpairedCluster cluster = outage("").fault(90, 400, new StorageAway(node(1)));

    assertThat(cluster.moves()).containsExactly("node1 -> node2");
    assertThat(cluster.violation(new NoEndlessHold(), NO_DEADLINE)).contains("nobody acts on it");
    assertThat(cluster.violation(new MovesWhenItHelps(), NO_DEADLINE)).contains("still on node1");
  }

  @Test
  void itWaitsForTheStorageIfItsPolicyDoesNotRelocate() {
    assertThat(outage(",storage=report").fault(90, 400, new StorageAway(node(1))).moves())
        .isEmpty();
  }

  @Test
  void aGuestThatHasResumedStaysAlthoughTheSensorStillReportsTheFault() {
    ImpairedCluster cluster =
        outage("")
            .fault(60, 200, new LateSensor(node(1), 20_000))
            .fault(90, 140, new StorageAway(node(1)));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoStaleRestart(), TRUSTS_OLD_READINGS)).contains("has worked");
  }

  @Test
  void theNodesOwnBarrierMovesNoGuest() {
    ImpairedCluster cluster =
        outage("")
            .fault(60, 200, new LateSensor(node(1), 20_000))
            .fault(60, 121, new SlowDrains(node(1), 10_000));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoStaleRestart(), TRUSTS_OLD_READINGS)).contains("has worked");
  }

  @Test
  void aSlowDrainStallsNoOtherUserOfTheStorage() {
    ImpairedCluster cluster = outage("").fault(60, 121, new SlowDrains(node(1), 6_000));

    assertThat(cluster.moves()).isEmpty();
    assertThat(cluster.violation(new NoNeedlessBarrier(), IGNORES_PROGRESS)).contains("stalls all");
  }

  @Test
  @Tag(Suite.SLOW)
  void randomRunsFindAHoldWithoutADeadline() {
    assertFound(NO_DEADLINE, NoEndlessHold::new, StorageAway.class);
  }

  @Test
  void randomRunsFindARestartOnAnOldReading() {
    assertFound(TRUSTS_OLD_READINGS, NoStaleRestart::new, LateSensor.class);
  }

  @Test
  void randomRunsFindANeedlessBarrier() {
    assertFound(IGNORES_PROGRESS, NoNeedlessBarrier::new, SlowDrains.class);
  }

  /** Saves the time of the seeds that are unlikely to find the mutant. */
  private static boolean isPromising(Plan plan, Class<?> fault) {
    return plan.shape().demands().monitoring().graceMs(Facilities.STORAGE) < 60_000
        && plan.troubles().stream().anyMatch(one -> one.fault() instanceof NetworkOutage)
        && plan.troubles().stream().anyMatch(one -> fault.isInstance(one.fault()));
  }

  private static void assertFound(
      BrokenRules mutant, Supplier<Invariant> invariant, Class<?> fault) {
    Run.Report found =
        LongStream.range(0, SEEDS_MAX)
            .filter(seed -> isPromising(ImpairedRun.plan(seed, OptionalInt.empty()), fault))
            .mapToObj(seed ->
                run(seed, ImpairedRun.terms().breaking(mutant).checkingOnly(invariant.get())))
            .filter(report -> report.violation().isPresent())
            .findFirst()
            .orElseThrow();
    System.out.printf("seed %d: %s%n", found.seed(), found.violation().orElseThrow());
    assertThat(run(found.seed(), ImpairedRun.terms()).violation())
        .as(ImpairedRun.replay(found))
        .isEmpty();
  }

  private static Run.Report run(long seed, Run.Terms terms) {
    return ImpairedRun.of(seed, OptionalInt.empty(), terms);
  }
}
