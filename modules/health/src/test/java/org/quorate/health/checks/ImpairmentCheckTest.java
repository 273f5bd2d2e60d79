package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.HaEvent;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.health.incident.ImpairmentIncident;
import org.quorate.health.incident.ImpairmentIncidentText;
import org.quorate.model.ServiceId;
import org.quorate.model.json.JsonData;

/** How impairments appear in findings, metrics and incidents. */
class ImpairmentCheckTest {
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void aGuestOnABridge() throws IOException {
    cluster = new TestCluster(directory, 3);
    cluster.guest("scsi0: nas:100/vm-100-disk-0.raw\nnet0: virtio,bridge=vmbr0\n");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static Impairment confirmed(Facility facility) {
    return new Impairment(facility, Impairment.Stage.CONFIRMED, 12, "no answer");
  }

  private CheckOutcome outcome() throws Exception {
    return cluster.check("impairments").checks().getFirst().outcome();
  }

  private void quarantine() throws IOException {
    cluster.manager(
        "started",
        "\"quorate_failures\":{\"node3\":{\"times\":[1,2,3],\"until\":%d}},"
            .formatted(cluster.now.getEpochSecond() + 600));
  }

  @Test
  void aLostUplinkIsCriticalOnlyIfAGuestUsesItWithOrWithoutHa() throws Exception {
    cluster.write("ha/resources.cfg", "");
    cluster.impaired(
        2, new Impairment(Facility.uplink("vmbr0"), Impairment.Stage.SUSPECTED, 2, ""));
    assertThat(outcome().status()).isEqualTo(HealthStatus.OK);
    cluster.impaired(2, confirmed(Facility.uplink("vmbr1")));
    assertThat(outcome().status()).isEqualTo(HealthStatus.WARNING);
    cluster.impaired(2, confirmed(Facility.uplink("vmbr0")));
    Finding finding = outcome().findings().getFirst();
    assertThat(finding.status()).isEqualTo(HealthStatus.CRITICAL);
    assertThat(finding.title().text())
        .isEqualTo("node node2 has no uplink on bridge 'vmbr0': no answer");
    assertThat(finding.affected().line()).contains("VM 100 (web)");
    assertThat(finding.notifyAfter()).isPresent();
    assertThat(cluster.metrics().lines())
        .filteredOn(line -> line.startsWith("quorate_impairment{"))
        .singleElement()
        .asString()
        .contains("node/node2", "vmbr0", "confirmed");
  }

  @Test
  void anUnreachableStorageIsOneFinding() throws Exception {
    cluster.impaired(2, confirmed(Facility.storage("nas")));
    assertThat(outcome().status()).isEqualTo(HealthStatus.CRITICAL);
    cluster.storages(2, "\"status\":\"unknown\",\"absent\":70", 10);
    assertThat(cluster.check("storages", "impairments").findings())
        .extracting(Finding::id)
        .containsExactly("storages/nas");
  }

  @Test
  void quarantineAndPressureAreFindingsOnlyWithTheirActions() throws Exception {
    quarantine();
    cluster.impaired(1, confirmed(new Facility(ImpairmentKind.PRESSURE, "cpu")));
    assertThat(outcome().status()).isEqualTo(HealthStatus.OK);
    assertThat(outcome().text())
        .contains("node3 is quarantined", "node1 is under cpu pressure", "--recommended 1");
    cluster.write("quorate.cfg", "impairments: max-nodes=0," + ImpairmentSettings.RECOMMENDED);
    assertThat(outcome().findings())
        .extracting(Finding::id)
        .containsExactly(
            "impairments/pressure:node1:cpu",
            "impairments/quarantine:node3",
            "impairments/settings");
  }

  @Test
  void aNodeThatReportsNothingIsUnknown() throws Exception {
    cluster.unpublish(3, ImpairmentJson.KEY);
    assertThat(outcome().unchecked()).containsExactly(TestCluster.name(3));
  }

  private void decides(int node, HaEvent... events) {
    List<PastDecision> past =
        Stream.of(events)
            .map(event -> DecisionText.of(event, cluster.now.getEpochSecond()).orElseThrow())
            .toList();
    cluster.publish(
        node, DecisionLogJson.KEY, new String(DecisionLogJson.bytes(past), StandardCharsets.UTF_8));
  }

  private static HaEvent evacuation(String sid, String action) {
    return HaEvent.of(
        "evacuation",
        "service",
        ServiceId.parse(sid),
        "action",
        action,
        "from",
        "node2",
        "to",
        "node3",
        "why",
        confirmed(Facility.uplink("vmbr0")).fault());
  }

  private static HaEvent storageOrder(String sid, String order) {
    return HaEvent.of(
        "health_order",
        "service",
        ServiceId.parse(sid),
        "order",
        order,
        "reason",
        "any words",
        "from",
        "node2",
        "why",
        confirmed(Facility.storage("nas")).fault());
  }

  private void guestsRunOnNode3() throws IOException {
    cluster.write(
        HaFiles.MANAGER_STATUS,
        "{\"service_status\":{\"vm:100\":%1$s,\"ct:200\":%1$s}}"
            .formatted("{\"state\":\"started\",\"node\":\"node3\",\"uid\":\"b\",\"running\":1}"));
  }

  /** The titles of all messages so far. */
  private List<String> notifiedAfter(int seconds) throws IOException {
    cluster.pass(Duration.ofSeconds(seconds));
    cluster.module.incidents().run();
    return cluster.module.queue().pending().stream()
        .map(one -> one.notification().title())
        .toList();
  }

  private ImpairmentIncidentText onlyIncident() throws IOException {
    List<ImpairmentIncident> all = cluster.module.incidents().recorded().impairments();
    assertThat(all).hasSize(1);
    return new ImpairmentIncidentText(all.getFirst(), ZoneOffset.UTC);
  }

  @Test
  void anEvacuationIsNotifiedOnceEvenIfItsFaultWasNeverSeen() throws IOException {
    cluster.write(
        "priv/health/incidents.json",
        "{\"incidents\":[{\"number\":7,\"detectionMs\":1,\"nodes\":[],\"guests\":[],\"notified\":true,\"closed\":true}],\"planned\":[]}");
    decides(1, evacuation("vm:100", "migrate"), evacuation("ct:200", "relocate"));
    guestsRunOnNode3();
    assertThat(notifiedAfter(4)).isEmpty();
    assertThat(notifiedAfter(20))
        .singleElement()
        .asString()
        .startsWith(
            "node node2 has no uplink on bridge 'vmbr0': HA evacuated 2 of 2 guests within");
    assertThat(notifiedAfter(20)).hasSize(1);
    assertThat(onlyIncident().text(_ -> true))
        .contains(
            "Incident 8,",
            "Ended:",
            "VM 100 was migrated live to node node3",
            "CT 200 was restarted on node node3");
    assertThat(onlyIncident().data(vmid -> vmid == 100).toString())
        .contains("vmid=100", "1 guest not shown")
        .doesNotContain("vmid=200", "CT 200");
  }

  @Test
  void retriesOfAFailingMigrationShareOneIncident() throws IOException {
    cluster.impaired(2, confirmed(Facility.uplink("vmbr0")));
    for (int attempt = 0; attempt < 2; attempt++) {
      decides(1, evacuation("vm:100", "migrate"));
      assertThat(notifiedAfter(20)).singleElement().asString().endsWith("evacuated 0 of 1 guest");
    }
    assertThat(onlyIncident().text(_ -> true)).contains("Evidence: no answer", "has not left");
  }

  @Test
  void aRestartForAStorageHasNoSecondMessage() throws IOException {
    decides(2, storageOrder("vm:100", "relocate"));
    assertThat(notifiedAfter(20)).isEmpty();
    guestsRunOnNode3();
    decides(
        1,
        HaEvent.of(
            "relocation_succeeded",
            "service",
            ServiceId.parse("vm:100"),
            "at",
            "node3",
            "failed",
            "node2"));
    assertThat(notifiedAfter(2))
        .singleElement()
        .asString()
        .startsWith("node node2 cannot reach storage 'nas': HA evacuated 1 of 1");
  }

  @Test
  void aQuarantineIsNotifiedOnceAndEndsWithTheRelease() throws IOException {
    quarantine();
    assertThat(notifiedAfter(2))
        .containsExactly("node node3 is quarantined after repeated failures");
    assertThat(notifiedAfter(2)).hasSize(1);
    cluster.manager("started", "");
    assertThat(notifiedAfter(2)).hasSize(2).endsWith("incident 1 is closed");
    assertThat(notifiedAfter(2)).hasSize(2);
    assertThat(onlyIncident().text(_ -> true)).contains("HA only reports this", "Ended:");
    assertThat(JsonData.of(onlyIncident().data(_ -> true)))
        .asString()
        .contains("detail-coded=")
        .doesNotContain("code=verbatim");
  }

  @Test
  void theOrdersOfAResetShareOneIncident() throws IOException {
    decides(2, storageOrder("vm:100", "migrate"), storageOrder("ct:200", "fail over"));
    guestsRunOnNode3();
    assertThat(notifiedAfter(20)).singleElement().asString().contains("evacuated 2 of 2");
    assertThat(onlyIncident().text(_ -> true))
        .contains("VM 100 was migrated live", "CT 200 was restarted");
  }

  @Test
  void anOrderOfAnOlderReleaseIsNotifiedByItself() throws IOException {
    decides(
        2,
        HaEvent.of(
            "health_order",
            "service",
            ServiceId.parse("vm:100"),
            "order",
            "relocate",
            "reason",
            "its node cannot reach storage 'nas'"));
    assertThat(notifiedAfter(2)).singleElement().asString().contains("requested to relocate");
  }

  @Test
  void aWornOutPartIsAWarning() throws Exception {
    List<SensorNote> notes =
        List.of(
            SensorNote.wornOut("CMOS battery"), SensorNote.unmonitored("worn out: only a text"));
    cluster.publish(
        2,
        ImpairmentJson.KEY,
        ImpairmentJson.text(new ImpairmentReport(List.of(), Set.of(), false, notes, false, false)));
    assertThat(outcome().findings())
        .map(found -> found.title().text())
        .containsExactly("node node2 has worn-out parts: CMOS battery");
  }
}
