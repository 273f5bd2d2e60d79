package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.simulator.ha.fault.PowerCut;
import org.quorate.simulator.ha.fault.RollingUpgrade;
import org.quorate.simulator.ha.world.Profile;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/**
 * Hosts that keep Proxmox VE switch to Quorate's HA manager one by one, and back. One host loses
 * power during the takeover, one while all run Quorate's manager, and one during the rollback.
 */
class TakeoverTest {
  private static final int SEEDS = 40;
  private static final List<NodeName> HOSTS =
      IntStream.rangeClosed(1, 3).mapToObj(id -> new NodeName("node" + id)).toList();
  private static final int GAP_MS = 20_000;
  private static final int BACK_AFTER_MS = 30_000;

  private static Plan.Trouble handOver(long atMs, Profile to) {
    return new Plan.Trouble(atMs, Run.HEALED_AT_MS, new RollingUpgrade(HOSTS, GAP_MS, to));
  }

  private static Plan.Trouble powerCut(SplittableRandom random, int fromMs, int untilMs) {
    int atMs = random.nextInt(fromMs, untilMs);
    NodeName host = HOSTS.get(random.nextInt(HOSTS.size()));
    return new Plan.Trouble(atMs, atMs + BACK_AFTER_MS, new PowerCut(host));
  }

  @Test
  void guestsRunOnceWhicheverHostIsLostOnTheWay() {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (NodeName host : HOSTS) {
      services.put(
          new ServiceId("vm", "10" + services.size()),
          ServiceConfig.of(RequestedState.STARTED, host));
    }
    World.Shape shape =
        new World.Shape(3, services, RulesFile.empty(), true, Set.copyOf(HOSTS))
            .within(Surroundings.NONE.besideProxmoxVe());
    int recoveries = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Plan.Trouble> troubles = new ArrayList<>();
      troubles.add(handOver(70_000, Profile.FAST));
      troubles.add(powerCut(random, 70_000, 130_000));
      troubles.add(powerCut(random, 200_000, 210_000));
      troubles.add(handOver(280_000, Profile.COMPATIBLE));
      troubles.add(powerCut(random, 280_000, 340_000));
      Run.Report report = Run.of(seed, new Plan(shape, troubles), Run.Terms.usual());
      assertThat(report.violation()).as("seed %d", seed).isEmpty();
      recoveries += report.recoveries();
    }
    // All run Quorate's manager in the middle, and a lost host returns after 30 s: only proof is
    // faster.
    assertThat(recoveries).isGreaterThanOrEqualTo(SEEDS);
  }
}
