package org.quorate.simulator.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;
import org.quorate.simulator.ha.fault.Fault;
import org.quorate.simulator.ha.fault.Partition;
import org.quorate.simulator.ha.fault.SiteLoss;
import org.quorate.simulator.ha.fault.WitnessLoss;
import org.quorate.simulator.ha.world.Surroundings;
import org.quorate.simulator.ha.world.World;

/** Five nodes on two sites and a witness on a third: service continues after any loss. */
class TwoSitesTest {
  private static final int SEEDS = 5;
  private static final List<NodeName> EAST = nodes(1, 2, 3);
  private static final List<NodeName> WEST = nodes(4, 5);

  private static List<NodeName> nodes(int... ids) {
    return Arrays.stream(ids).mapToObj(id -> new NodeName("node" + id)).toList();
  }

  private static Stream<Arguments> losses() {
    return Stream.of(
        Arguments.of("the larger site", new SiteLoss(Set.copyOf(EAST)), 3),
        Arguments.of("the smaller site", new SiteLoss(Set.copyOf(WEST)), 2),
        Arguments.of("the witness", new WitnessLoss(Set.copyOf(nodes(1, 2, 3, 4, 5))), 0),
        Arguments.of("the link between the sites", new Partition(Set.copyOf(WEST)), 2),
        Arguments.of("a site's way to the witness", new WitnessLoss(Set.copyOf(EAST)), 0));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("losses")
  void itsGuestsRunOnceAtTheOtherSite(String what, Fault fault, int recovered) {
    Map<ServiceId, ServiceConfig> services = new TreeMap<>();
    for (int id = 1; id <= 5; id++) {
      services.put(
          new ServiceId("vm", String.valueOf(100 + id)),
          ServiceConfig.of(RequestedState.STARTED, new NodeName("node" + id)));
    }
    Sites sites = Sites.NONE.with("east", EAST).with("west", WEST);
    World.Shape shape = World.Shape.of(5, services, true).within(new Surroundings(sites, true));
    Plan plan = new Plan(shape, List.of(new Plan.Trouble(100_000, 390_000, fault)));
    for (long seed = 1; seed <= SEEDS; seed++) {
      Run.Report report = Run.of(seed, plan, Run.Terms.usual());
      assertThat(report.violation()).as("without %s, seed %d", what, seed).isEmpty();
      assertThat(report.recoveries()).as("without %s, seed %d", what, seed).isEqualTo(recovered);
    }
  }
}
