package org.quorate.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.cluster.ClusterRun.Rules;
import org.quorate.simulator.ha.Plan;
import org.quorate.simulator.ha.Plan.Trouble;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/** Without leases, a failover waits for the lock's 120 s, and no longer. */
class LockExpiryTest {
  private static final NodeName LOWEST = new NodeName("node1");

  @Test
  void theReturnOfTheLowestNodeDoesNotProlongItsLock() {
    Map<ServiceId, ServiceConfig> services =
        Map.of(ServiceId.parse("vm:100"), ServiceConfig.of(RequestedState.STARTED, LOWEST));
    // Three nodes with a QDevice have the profile compatible.
    World.Shape shape =
        World.Shape.of(3, new TreeMap<>(services), false)
            .within(new Surroundings(Sites.NONE, true));
    long cutMs = Plans.TROUBLE_FROM_MS;
    Plan plan =
        Plans.plan(shape, List.of(new Trouble(cutMs, cutMs + 70_000, new PowerCut(LOWEST))));
    List<String> stories = new ArrayList<>();

    for (long seed = 1; seed <= 6; seed++) {
      assertThat(ClusterRun.of(seed, plan, Rules.ALL, null, stories::add).violation()).isEmpty();
    }

    assertThat(stories)
        .filteredOn(line -> line.contains("config of vm:100 moves"))
        .isNotEmpty()
        .allMatch(line -> seconds(line) < cutMs / 1000.0 + 150);
  }

  private static double seconds(String line) {
    return Double.parseDouble(line.strip().split(" ", 2)[0]);
  }
}
