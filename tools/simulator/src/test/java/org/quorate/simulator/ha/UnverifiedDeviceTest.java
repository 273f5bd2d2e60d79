package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.ClockStep;
import org.quorate.simulator.ha.fault.LyingBmc;
import org.quorate.simulator.ha.fault.MisconfiguredBmc;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.invariant.NoStartBeforeProof;
import org.quorate.simulator.ha.world.BrokenRules;
import org.quorate.simulator.ha.world.World;

/** A device that reports off for a running node proves nothing once it has been checked. */
class UnverifiedDeviceTest {
  private static final NodeName VICTIM = new NodeName("node3");
  private static final int SEEDS = 40;
  private static final int DAY_MS = 86_400_000;
  private static final Plan.Trouble CUT_OFF =
      new Plan.Trouble(100_000, 400_000, new Partition(Set.of(VICTIM)));
  private static final BrokenRules TRUSTS_EVERY_DEVICE =
      new BrokenRules() {
        @Override
        public boolean deviceVerified(boolean really) {
          return true;
        }
      };

  @Test
  void aMisconfiguredDeviceIsNoProofHoweverLateItWasConfigured() {
    for (long atMs : List.of(1_000L, 99_000L)) {
      assertOnlyTheMutantFails(
          List.of(new Plan.Trouble(atMs, 400_000, new MisconfiguredBmc(VICTIM)), CUT_OFF));
    }
  }

  @Test
  void aDeviceThatStartsToLieIsFoundByTheDailyCheck() {
    assertOnlyTheMutantFails(
        List.of(
            new Plan.Trouble(50_000, 400_000, new LyingBmc(VICTIM)),
            new Plan.Trouble(60_000, 400_000, new ClockStep(new NodeName("node1"), DAY_MS)),
            CUT_OFF));
  }

  @Test
  void misconfiguredDevicesBreakNothingAmongRandomFaults() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      Plan drawn = Plan.random(new SplittableRandom(seed));
      if (!drawn.lies()) {
        List<Plan.Trouble> troubles = new ArrayList<>(drawn.troubles());
        for (int node = 1; node <= drawn.shape().nodes(); node++) {
          troubles.add(
              new Plan.Trouble(
                  seed * 2_000, 400_000, new MisconfiguredBmc(new NodeName("node" + node))));
        }
        assertThat(violation(seed, new Plan(drawn.shape(), troubles), BrokenRules.NONE))
            .as("seed %d", seed)
            .isEmpty();
      }
    }
  }

  private static void assertOnlyTheMutantFails(List<Plan.Trouble> troubles) {
    Map<ServiceId, ServiceConfig> services =
        Map.of(new ServiceId("vm", "100"), ServiceConfig.of(RequestedState.STARTED, VICTIM));
    Plan plan = new Plan(World.Shape.of(3, services, true), troubles);
    assertThat(violation(1, plan, BrokenRules.NONE)).isEmpty();
    assertThat(violation(1, plan, TRUSTS_EVERY_DEVICE)).isPresent();
  }

  private static Optional<String> violation(long seed, Plan plan, BrokenRules rules) {
    Run.Terms terms = Run.Terms.usual().breaking(rules).checkingOnly(new NoStartBeforeProof());
    return Run.of(seed, plan, terms).violation();
  }
}
