package org.quorate.ha.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.lrm.OneRound.ONE;
import static org.quorate.ha.lrm.OneRound.TWO;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.OneRound;
import org.quorate.ha.placement.StartConstraints;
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
    return ImpairedServices.of(placement(sid, stalled), round.reading(), active)
        .values()
        .iterator()
        .next()
        .leaves();
  }

  private static PlacementReading placement(ServiceId sid, Set<NodeName> stalled) {
    Facility nas = Facility.storage("nas");
    var healthy = ImpairmentReport.of(List.of(), Set.of(nas));
    var impaired =
        ImpairmentReport.of(
            List.of(new Impairment(nas, Impairment.Stage.CONFIRMED, 120, "")), Set.of());
    return PlacementReading.none()
        .with(new StartConstraints(Map.of(), Map.of(), stalled))
        .with(
            new Impairments(
                ImpairmentSettings.REPORT_ONLY,
                Map.of(ONE, impaired, TWO, healthy, THREE, healthy),
                Set.of(),
                Map.of(sid, Set.of(nas)),
                Map.of(sid, StoragePolicy.RELOCATE)));
  }
}
