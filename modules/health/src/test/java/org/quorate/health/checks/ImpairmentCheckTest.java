package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;
import org.quorate.model.config.GuestConfig;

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
    assertThat(finding.title()).isEqualTo("node node2 has no uplink on bridge 'vmbr0': no answer");
    assertThat(finding.affected().line()).contains("VM 100 (web)");
    assertThat(finding.notifyAfter()).isPresent();
    assertThat(cluster.module.metrics(Map.of(), _ -> GuestConfig.parse("")).text(_ -> true).lines())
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
}
