package org.quorate.ha.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.lrm.OneRound.ONE;
import static org.quorate.ha.lrm.OneRound.TWO;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.OneRound;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A guest is stopped for a relocation only if a healthy node can take it. */
class ImpairedServicesTest {
  private static final NodeName THREE = new NodeName("node3");

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:100"})
  void aStalledNodeIsNoTarget(String service) {
    ServiceId sid = ServiceId.parse(service);
    assertThat(canLeave(sid, Set.of(TWO))).isTrue();
    assertThat(canLeave(sid, Set.of(THREE))).isTrue();
    assertThat(canLeave(sid, Set.of(TWO, THREE))).isFalse();
  }

  private static boolean canLeave(ServiceId sid, Set<NodeName> stalled) {
    OneRound round = new OneRound();
    round.nodes = Map.of(ONE, NodeState.ONLINE, TWO, NodeState.ONLINE, THREE, NodeState.ONLINE);
    round.records = Map.of(sid, ServiceRecord.of(ServiceState.STARTED, ONE, "u"));
    round.services = Map.of(sid, ServiceConfig.of(RequestedState.STARTED, ONE));
    round.running = Set.of(sid);
    LrmMemory active = round.after(LrmMemory.initial()).memory();
    return ImpairedServices.of(
            placement(sid, stalled), round.reading(), active, Set.of(ONE, TWO, THREE))
        .values()
        .iterator()
        .next()
        .elsewhere();
  }

  private static PlacementReading placement(ServiceId sid, Set<NodeName> stalled) {
    var guest =
        new StorageConstraints.Guest(
            StoragePolicy.RELOCATE, true, new TreeMap<>(Map.of(ONE, "nas is unreachable")));
    PlacementReading none = PlacementReading.none();
    return new PlacementReading(
        none.rules(),
        none.groups(),
        none.digest(),
        none.settings(),
        none.loads(),
        none.versions(),
        none.replicas(),
        none.sites(),
        new StorageConstraints(Map.of(sid, guest)),
        new StartConstraints(Map.of(), Map.of(), stalled));
  }
}
