package org.quorate.ha;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.files.PriorityFile;
import org.quorate.ha.forecast.Capacity;

/**
 * The manager, why, the forecast and the capacity agree on priorities that they read from files.
 */
class PriorityForecastTest {
  private ReplicatedCluster cluster;

  /** Each node has 8 GiB for guests and runs one of 6 GiB; vm:102 is expendable. */
  @BeforeEach
  void fiveFullNodes(@TempDir Path directory) throws IOException {
    cluster = new ReplicatedCluster(directory);
    for (int i = 1; i <= 5; i++) {
      cluster.memoryGib.put("node" + i, 9L);
      cluster.guest(100 + i, "node" + i, "memory: 6144\n");
    }
    cluster.write(PriorityFile.PATH, "resource: vm:102\n\texpendable 1\n");
    cluster.stage.services.putAll(cluster.files.resources().managed());
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theyNameWhoIsShutDownAndWhoStaysDown() throws IOException {
    assertThat(cluster.forecast("node3"))
        .contains("vm:103 on node2", "vm:102 of node2: it is shut down to make room for vm:103")
        .contains("1 expendable guest is down until there is room")
        .doesNotContain("stabilize", "not on", "recovered", "overcommit");
    assertThat(cluster.forecast("node2")).contains("it is expendable and waits for memory");
    assertThat(Capacity.of(cluster.situation(), 2).sentence().text())
        .startsWith(
            "the cluster tolerates 1 node failure; expendable guests may be shut down or stay down: vm:102; without");

    cluster.fail("node3");
    cluster.settle();
    assertThat(cluster.runsOn(103)).isEqualTo("node2");
    assertThat(cluster.why(102)).contains("it was shut down to make room for vm:103");
  }

  @Test
  void aGuestThatRestartsElsewhereIsNoPlainMigration() throws IOException {
    cluster.configure(102, "memory: 3072\n");
    cluster.memoryGib.put("node5", 10L);
    assertThat(cluster.forecast("node3"))
        .contains("vm:102 from node2 to node5", "it is shut down to make room for vm:103")
        .doesNotContain("migrated");
  }

  @Test
  void aReplicatedGuestThatWaitsKeepsItsOwnDisks() throws IOException {
    cluster.configure(102, "memory: 6144\n" + ReplicatedCluster.DISK);
    cluster.replica(102, 0, "node4", 2);
    cluster.fail("node2");
    assertThat(cluster.why(102)).contains("it waits for memory");
    assertThat(cluster.stage.record("vm:102").node().value()).isEqualTo("node2");
    cluster.stage.powerOn("node2");
    cluster.rounds(20);
    assertThat(cluster.runsOn(102)).isEqualTo("node2");
  }

  @Test
  void anImportantGuestThatFitsNowhereIsStillStarted() throws IOException {
    cluster.configure(103, "memory: 10240\n");
    assertThat(cluster.forecast("node3"))
        .contains(
            "1 HA guest may fail to start for lack of memory", "HA still tries to start vm:103")
        .doesNotContain("recovered", "no HA guest has to");
    assertThat(Capacity.of(cluster.situation(), 1).sentence().text())
        .contains("cannot tolerate", "vm:103 may fail to start");
    cluster.fail("node3");
    cluster.settle();
    assertThat(cluster.runsOn(103)).startsWith("node").isNotEqualTo("node3");
  }
}
