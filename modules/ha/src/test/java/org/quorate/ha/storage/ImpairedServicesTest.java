package org.quorate.ha.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.lrm.Lrm;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.placement.StartConstraints;
import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.placement.StoragePolicy;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A guest is stopped for a relocation only if a healthy node can take it. */
class ImpairedServicesTest {
  private static final NodeName ONE = new NodeName("node1");
  private static final NodeName TWO = new NodeName("node2");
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
    ManagerStatus status =
        new ManagerStatus(
            ONE,
            0,
            Map.of(ONE, NodeState.ONLINE, TWO, NodeState.ONLINE, THREE, NodeState.ONLINE),
            Map.of(sid, ServiceRecord.of(ServiceState.STARTED, ONE, "u")),
            Set.of(),
            null,
            Map.of());
    LrmReading reading =
        new LrmReading(
            0,
            0,
            ONE,
            true,
            true,
            status,
            Map.of(sid, ServiceConfig.of(RequestedState.STARTED, ONE)),
            Set.of(sid),
            List.of(),
            null,
            LrmReading.MAX_WORKERS_DEFAULT,
            true,
            Set.of(),
            true);
    LrmMemory active =
        Step.untilDone(
                answers -> Lrm.step(LrmMemory.initial(), reading, answers),
                (answers, question) -> answers.with(LockName.agent(ONE), true))
            .memory();
    return ImpairedServices.of(placement(sid, stalled), reading, active, Set.of(ONE, TWO, THREE))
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
