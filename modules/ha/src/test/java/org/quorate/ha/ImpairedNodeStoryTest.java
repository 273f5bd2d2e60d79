package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.Stage.node;
import static org.quorate.ha.Stage.sid;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.crm.CrmMemory;
import org.quorate.ha.crm.EvacuationPlan;
import org.quorate.ha.crm.EvacuationVerdict;
import org.quorate.ha.crm.PlacementReading;
import org.quorate.ha.files.StatusJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.ImpairmentWatch;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.NodeFailures;
import org.quorate.ha.impairment.SensorReading;
import org.quorate.ha.impairment.StayReason;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.placement.ReplicaPlacement;
import org.quorate.ha.rules.GroupsFile;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.scheduling.SchedulerSettings;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Guests leave a node that cannot serve them, if that helps. A round takes ten seconds. */
class ImpairedNodeStoryTest {
  private static final Facility LAN = Facility.uplink("vmbr0");
  private static final Facility DMZ = Facility.uplink("vmbr1");
  private static final Facility NAS = Facility.storage("nas");
  private static final Facility DISK = new Facility(ImpairmentKind.HARDWARE, "sda");
  private static final String VM = "vm:100";
  private static final String HOME = "node-affinity: home\n\tresources vm:100\n\tnodes node2\n";

  private Stage stage;
  private boolean node2IsStarting;
  private ImpairmentSettings settings = ImpairmentSettings.parse(ImpairmentSettings.RECOMMENDED);
  private final Map<ServiceId, Set<Facility>> needs = new HashMap<>();
  private final Map<NodeName, SensorReading> readings = new HashMap<>();
  private final Map<NodeName, ImpairmentWatch> watches = new HashMap<>();

  @BeforeEach
  void threeNodes() {
    cluster("node1", "node2", "node3");
  }

  private void cluster(String... names) {
    stage = new Stage(names);
    stage.rechecks = true;
    stage.signed = LrmStatus::byQuorate;
    Stream.of(names).forEach(this::lacks);
    guest(VM, "node2", LAN, NAS);
  }

  @Test
  void onlyTheGuestsOnTheBridgeLeaveAndAVmStaysUp() {
    guest("ct:200", "node2", LAN);
    guest("vm:101", "node2", DMZ);
    stage.told.clear();
    lacks("node2", LAN);
    rounds(1);
    assertThat(reason(VM)).isEqualTo(StayReason.GRACE_PERIOD);
    rounds(6);
    assertThat(List.of(host(VM), host("ct:200"))).containsExactlyInAnyOrder("node1", "node3");
    assertThat(host("vm:101")).isEqualTo("node2");
    assertThat(stage.told)
        .filteredOn(line -> line.contains(VM))
        .noneMatch(line -> line.contains("relocate"));
  }

  @ParameterizedTest
  @EnumSource(names = {"NOT_ENABLED", "RELOADING", "WIDESPREAD", "NO_TARGET", "NO_MEMORY"})
  void aGuestStays(StayReason reason) {
    lacks("node2", LAN);
    switch (reason) {
      case NOT_ENABLED -> settings = ImpairmentSettings.REPORT_ONLY;
      case RELOADING ->
          readings.put(
              node("node2"),
              new SensorReading(Map.of(LAN, ""), Set.of(), Set.of(), true, List.of()));
      case WIDESPREAD -> lacks("node3", LAN);
      case NO_TARGET -> {
        lacks("node1", NAS);
        readings.put(node("node3"), SensorReading.of(Map.of(), Set.of(NAS)));
      }
      default ->
          stage.placement =
              stage.placement.with(
                  ReplicaPlacement.NONE.with(
                      new NodeMemory(
                          Map.of(node("node1"), 8L, node("node3"), 8L),
                          Map.of(sid(VM), 16L),
                          Map.of())));
    }
    rounds(30);
    assertThat(host(VM)).isEqualTo("node2");
    assertThat(reason(VM)).isEqualTo(reason);
  }

  @Test
  void aDisarmedClusterActsWhenItIsArmed() {
    stage.queue.add("disarm-ha ignore");
    lacks("node2", LAN);
    rounds(10);
    assertThat(host(VM)).isEqualTo("node2");
    stage.queue.add("arm-ha");
    rounds(10);
    assertThat(host(VM)).isNotEqualTo("node2");
  }

  @Test
  void theLastPortOfARestartedSwitchGetsAMinute() {
    List.of("node1", "node2", "node3").forEach(name -> lacks(name, LAN));
    rounds(10);
    List.of("node1", "node3").forEach(this::lacks);
    rounds(6);
    assertThat(host(VM)).isEqualTo("node2");
    rounds(4);
    assertThat(host(VM)).isNotEqualTo("node2");
  }

  @Test
  void partnersLeaveTogetherAndFailBackAfterTheHoldDownTime() {
    guest("vm:101", "node2", DMZ);
    rules(HOME + "\nresource-affinity: pair\n\tresources vm:100,vm:101\n\taffinity positive\n");
    lacks("node2", LAN);
    rounds(20);
    lacks("node2");
    rounds(6);
    assertThat(host("vm:101")).isEqualTo(host(VM)).isNotEqualTo("node2");
    rounds(6);
    assertThat(host("vm:101")).isEqualTo(host(VM)).isEqualTo("node2");
    assertThat(stage.serviceChanges).filteredOn("started migrate"::equals).hasSize(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aGuestReturnsAfterTheFirstReadingsOfItsNode(boolean maintenance) {
    if (maintenance) {
      stage.queue.add("enable-node-maintenance node2");
      rounds(8);
      stage.queue.add("disable-node-maintenance node2");
    } else {
      rules(HOME);
      fail("node2");
      stage.powerOn("node2");
    }
    node2IsStarting = true;
    rounds(20);
    assertThat(host(VM)).isNotEqualTo("node2");
    node2IsStarting = false;
    rounds(5);
    assertThat(host(VM)).isEqualTo("node2");
  }

  @Test
  void theLastNodeToReconnectAfterALongStorageOutageGetsThreeMinutes() {
    List.of("node1", "node2", "node3").forEach(name -> lacks(name, NAS));
    rounds(60);
    List.of("node1", "node3").forEach(this::lacks);
    rounds(18);
    assertThat(reason(VM)).isEqualTo(StayReason.NO_TARGET);
    rounds(1);
    assertThat(EvacuationPlan.of(stage.placement, stage.status, stage.services).get(sid(VM)))
        .isInstanceOf(EvacuationVerdict.Leave.class);
  }

  @Test
  void aFailoverPrefersAFailingDiskToNoNetwork() {
    lacks("node1", LAN);
    lacks("node3", DISK);
    fail("node2");
    assertThat(host(VM)).isEqualTo("node3");
  }

  @Test
  void aNodeWithoutUplinkIsTheLastResortOfAFailoverButNotOfMaintenance() {
    List.of("node1", "node3").forEach(name -> lacks(name, LAN));
    stage.queue.add("enable-node-maintenance node2");
    rounds(8);
    assertThat(host(VM)).isEqualTo("node2");
    stage.queue.add("disable-node-maintenance node2");
    rounds(4);
    fail("node2");
    assertThat(host(VM)).isNotEqualTo("node2");
  }

  @Test
  void aFailoverPrefersAFailingDiskToNoMemory() {
    lacks("node1", DISK);
    stage.placement =
        stage.placement.with(
            ReplicaPlacement.NONE.with(
                new NodeMemory(Map.of(node("node3"), 8L), Map.of(sid(VM), 16L), Map.of())));
    fail("node2");
    assertThat(host(VM)).isEqualTo("node1");
  }

  @Test
  void aGuestStaysIfNoNodeHasAllItsUplinks() {
    guest("vm:101", "node2", LAN, DMZ);
    List.of("node1", "node3").forEach(name -> lacks(name, LAN));
    lacks("node2", LAN, DMZ);
    rounds(6);
    assertThat(host("vm:101")).isEqualTo("node2");
  }

  @Test
  void aGuestWhoseStorageFailsWithItsUplinkIsRestartedOnAVerifiedNode() {
    rules(HOME);
    readings.put(node("node1"), SensorReading.of(Map.of(), Set.of(LAN)));
    readings.put(node("node2"), SensorReading.of(Map.of(LAN, ""), Set.of()));
    rounds(3);
    lacks("node2", LAN, NAS);
    rounds(14);
    assertThat(stage.serviceChanges).doesNotContain("started migrate");
    stage.unhealthy.put(sid(VM), Remedy.RELOCATE);
    rounds(8);
    assertThat(host(VM)).isEqualTo("node3");
  }

  @Test
  void aPrecautionDoesNotDelayGuestsWithoutNetwork() {
    settings = ImpairmentSettings.parse("uplink=migrate,hardware=migrate,hardware-grace=0");
    guest("vm:101", "node3", DMZ);
    stage.at("node3").lrmRuns = false; // its migration does not end
    lacks("node3", DISK);
    lacks("node2", LAN);
    rounds(5);
    assertThat(stage.state("vm:101")).isEqualTo(ServiceState.MIGRATE);
    assertThat(host(VM)).isEqualTo("node1");
  }

  @Test
  void failingHardwareIsEvacuatedOnlyOnRequest() {
    lacks("node2", DISK);
    rounds(20);
    assertThat(host(VM)).isEqualTo("node2");
    settings = ImpairmentSettings.parse("hardware=migrate");
    rounds(4);
    assertThat(host(VM)).isNotEqualTo("node2");
  }

  @ParameterizedTest
  @CsvSource({"migrate,false", "relocate,true"})
  void aVmThatCannotMigrateIsRestartedOnlyOnRequest(String action, boolean restarts) {
    settings = ImpairmentSettings.parse("uplink=" + action);
    stage.movesFail.add(sid(VM));
    lacks("node2", LAN);
    rounds(30);
    assertThat(stage.serviceChanges).contains("started migrate");
    assertThat(stage.serviceChanges.contains("started relocate")).isEqualTo(restarts);
  }

  @Test
  void oneNodeIsEmptiedAtATime() {
    guest("vm:101", "node3", DMZ);
    lacks("node2", LAN);
    lacks("node3", DMZ);
    rounds(2);
    assertThat(stage.state(VM)).isEqualTo(ServiceState.MIGRATE);
    assertThat(reason("vm:101")).isEqualTo(StayReason.NODE_LIMIT);
    rounds(6);
    assertThat(host("vm:101")).isNotEqualTo("node3");
  }

  @Test
  void aGuestThatDisablesEachSwitchPortStopsMoving() {
    cluster("node1", "node2", "node3", "node4", "node5");
    for (int round = 0; round < 100; round++) {
      stage.nodes.keySet().forEach(name -> lacks(name.value()));
      lacks(host(VM), LAN);
      rounds(1);
    }
    assertThat(stage.serviceChanges).filteredOn("started migrate"::equals).hasSize(3);
    assertThat(reason(VM)).isEqualTo(StayReason.MOVED_TOO_OFTEN);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theThirdFailureEndsFailbackUntilTheNodeIsReleasedOrStable(boolean released) {
    rules(HOME);
    for (int failure = 0; failure < 3; failure++) {
      assertThat(host(VM)).isEqualTo("node2");
      fail("node2");
      stage.powerOn("node2");
      rounds(20);
    }
    stage.nodes.values().forEach(node -> node.crm = CrmMemory.initial());
    rounds(330);
    assertThat(host(VM)).isNotEqualTo("node2");
    if (released) {
      stage.queue.add("release-node node2");
    }
    rounds(released ? 5 : 15);
    assertThat(host(VM)).isEqualTo("node2");
    assertThat(stage.status.extra()).doesNotContainKey(NodeFailures.FIELD);
  }

  private void guest(String name, String home, Facility... its) {
    needs.put(sid(name), Set.of(its));
    stage.service(name, home, RequestedState.STARTED);
    rounds(5);
  }

  private void rules(String text) {
    stage.placement =
        new PlacementReading(
            RulesFile.parse(text),
            GroupsFile.empty(),
            text,
            SchedulerSettings.DEFAULTS,
            PlacementReading.Loads.none(),
            Map.of());
  }

  private void lacks(String name, Facility... lost) {
    Map<Facility, String> faults = Stream.of(lost).collect(Collectors.toMap(one -> one, _ -> ""));
    readings.put(
        node(name),
        SensorReading.of(Map.of(), Set.of(LAN, DMZ, NAS)).and(SensorReading.of(faults, Set.of())));
  }

  private void fail(String name) {
    stage.powerOff(name);
    stage.provenOff.add(node(name));
    rounds(5);
  }

  private void rounds(int count) {
    for (int round = 0; round < count; round++) {
      Map<NodeName, ImpairmentReport> reports = new HashMap<>();
      readings.forEach((name, reading) -> {
        watches.put(
            name,
            watches
                .getOrDefault(name, ImpairmentWatch.INITIAL)
                .step(reading, settings, stage.nowMs));
        if (stage.nodes.get(name).up) {
          reports.put(name, watches.get(name).report(reading, stage.nowMs));
        }
      });
      if (node2IsStarting) {
        reports.computeIfPresent(node("node2"), (_, report) -> report.asStarting());
      }
      stage.placement =
          stage.placement.with(
              new Impairments(
                  settings, reports, Impairments.quarantined(stage.status), needs, Map.of()));
      stage.rounds(1);
      stage.status = StatusJson.manager(StatusJson.text(stage.status));
    }
  }

  private String host(String guest) {
    return stage.nodes.keySet().stream()
        .map(NodeName::value)
        .filter(name -> stage.runs(guest, name))
        .findFirst()
        .orElseThrow();
  }

  private StayReason reason(String guest) {
    var plan = EvacuationPlan.of(stage.placement, stage.status, stage.services);
    return ((EvacuationVerdict.Stay) plan.get(sid(guest))).reason();
  }
}
