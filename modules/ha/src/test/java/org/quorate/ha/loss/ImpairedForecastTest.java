package org.quorate.ha.loss;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.impairment.Facility;

/** Forecasts of node failures while nodes are impaired or quarantined. */
class ImpairedForecastTest {
  private static final Facility UPLINK = Facility.uplink("vmbr0");

  @TempDir Path directory;
  private CabledCluster cluster;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new CabledCluster(directory.resolve("three"), 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aQuarantinedNodeIsTheLastResort() throws IOException {
    cluster.status("\"quorate_failures\":{\"node1\":{\"times\":[],\"until\":1800003000}},");
    assertThat(cluster.losing("node2")).contains("(web) on node3", "ct:200 on node3");
    cluster.impaired(3, Facility.storage("nas"));
    assertThat(cluster.losing("node2")).contains("(web) on node1", "ct:200 on node1");
  }

  @Test
  void anEvacuationIsNoConsequenceOfAFailure() throws IOException {
    cluster.impaired(2, UPLINK);
    assertThat(cluster.losing("node3"))
        .isEqualTo("If node3 fails now: no HA guest has to be restarted.\n");
    assertThat(cluster.losing("node2")).contains("2 HA guests fail over");
  }

  @Test
  void aFailoverToANodeWithoutUplinkIsNoRecovery() throws IOException {
    cluster.impaired(1, UPLINK);
    cluster.impaired(3, UPLINK);
    assertThat(cluster.losing("node2"))
        .contains("2 HA guests cannot be recovered", "has no uplink on bridge 'vmbr0'");
    cluster.write("quorate.cfg", "");
    assertThat(cluster.losing("node2"))
        .contains("2 HA guests fail over", "warning: vm:100 is started, but unreachable");
  }

  @Test
  void theReportOfAFailedNodeNoLongerCounts() throws IOException {
    cluster.impaired(2, UPLINK);
    cluster.impaired(3, UPLINK);
    assertThat(cluster.losing("node3")).contains("vm:100 (web) from node2 to node1");
  }

  @Test
  void pastEvacuationsCount() throws IOException {
    cluster.status(
        "\"quorate_evacuations\":{\"vm:100\":[[\"node1\",1799999700],[\"node3\",1799999800],[\"node1\",1799999900]]},");
    assertThat(cluster.losing("vmbr0@node2"))
        .contains("(web): unreachable", "it has left 3 impaired nodes");
  }
}
