package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.health.CheckOutcome;
import org.quorate.health.HealthStatus;
import org.quorate.health.incident.IncidentText;
import org.quorate.health.node.NodeReport;
import org.quorate.health.run.HealthMonitor;
import org.quorate.model.json.JsonData;
import org.quorate.notifications.Notification;
import org.quorate.notifications.queue.Delivery;

/** What a node does not report is unknown, not down. */
class SilentNodesTest {
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new TestCluster(directory, 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void runsRelease020(int node) {
    cluster.host(node).reports = false;
    cluster.unpublish(node, NodeReport.KEY);
  }

  private void observe(int seconds) throws IOException {
    for (int passed = 0; passed < seconds; passed += 20) {
      cluster.pass(Duration.ofSeconds(20));
      var unused = cluster.module.incidents().run();
    }
  }

  /** node2 fails, and HA moves VM 100 to node3. */
  private void failOver() throws IOException {
    observe(20);
    cluster.host(2).member = false;
    observe(20);
    Files.move(
        cluster.tree.root().resolve("nodes/node2/qemu-server/100.conf"),
        cluster.tree.root().resolve("nodes/node3/qemu-server/100.conf"));
  }

  private IncidentText incident() throws IOException {
    return new IncidentText(cluster.module.incidents().incidents().getFirst(), ZoneOffset.UTC);
  }

  @Test
  void aGuestThatAnEarlierReleaseRunsHasBeenRecovered() throws IOException {
    runsRelease020(3);
    failOver();
    cluster.publish(3, PublishedStatus.GUESTS, "{\"100\":{\"status\":\"running\",\"uptime\":1}}");
    observe(200);
    assertThat(incident().text(_ -> true))
        .contains("failed over, runs on node node3")
        .doesNotContain("not recovered");
  }

  @Test
  void aGuestOnASilentMemberIsUnknownUntilThatReports() throws Exception {
    cluster.host(3).reports = false;
    observe(200);
    failOver();
    observe(200);
    assertThat(incident().title().text())
        .isEqualTo("node node2 failed: the state of 1 guest is unknown");
    assertThat(JsonData.of(incident().data(_ -> true)).toString())
        .contains("outcome=unknown", "down=0");
    assertThat(cluster.tree.read("priv/health/incidents.json").orElseThrow())
        .as("a fate that release 0.3.0 can read")
        .contains("\"fate\":\"DOWN\"");
    assertThat(metrics()).doesNotContain("pve_up{id=\"qemu/100\"}");

    cluster.host(3).reports = true;
    observe(20);
    assertThat(incident().title().text()).isEqualTo("node node2 failed: 1 guest not recovered");
    assertThat(metrics()).contains("pve_up{id=\"qemu/100\"} 0");
  }

  private String metrics() throws Exception {
    return cluster.metrics();
  }

  @Test
  void aBackupThatAnEarlierReleaseDoesNotRecordIsNotOverdue() throws Exception {
    cluster.write("jobs.cfg", "vzdump: all\n\tschedule hourly\n\tall 1\n\tstorage nas\n");
    Path home = cluster.tree.root().resolve("nodes/node2/qemu-server/100.conf");
    Path former = Files.move(home, cluster.tree.root().resolve("nodes/node1/qemu-server/100.conf"));
    cluster.module.saveBackups();
    Files.move(former, home);
    cluster.pass(Duration.ofDays(2));
    assertThat(backups().text()).contains("1 overdue");
    runsRelease020(2);
    assertThat(backups().findings()).isEmpty();
    assertThat(backups().status()).isEqualTo(HealthStatus.UNKNOWN);
  }

  private CheckOutcome backups() throws Exception {
    return cluster.check("backups").checks().getFirst().outcome();
  }

  @Test
  void aFailureAndTheReturnOfItsNodeAreCorrelated() throws IOException {
    failOver();
    observe(20);
    cluster.host(2).member = true;
    observe(200);
    assertThat(cluster.module.queue().pending())
        .map(one -> one.notification())
        .map(one -> one.type() + " " + one.correlationId() + " " + one.sequence())
        .containsExactly("fencing incident-1 1", "node incident-1 2");
  }

  private List<Notification> notified(int seconds) throws Exception {
    for (int passed = 0; passed < seconds; passed += 20) {
      observe(20);
      var unused = cluster.module.monitor().current(HealthMonitor.QUORUM);
      cluster.module.alerts().run();
    }
    return cluster.module.queue().pending().stream()
        .map(Delivery::notification)
        .filter(one -> one.title().contains("no quorum"))
        .sorted(Comparator.comparingLong(Notification::time).thenComparing(Notification::sequence))
        .toList();
  }

  @Test
  void theReturnOfQuorumIsNotifiedAfterItsIncident() throws Exception {
    assertThat(notified(20)).isEmpty();
    cluster.host(2).member = false;
    cluster.host(3).member = false;
    cluster.quorate = false;
    assertThat(notified(120)).hasSize(1);
    cluster.host(3).member = true;
    cluster.quorate = true;
    List<Notification> all = notified(240);
    assertThat(all)
        .map(one -> one.type() + " " + one.severity().word())
        .containsExactly("health error", "fencing error", "health notice");
    assertThat(all.getLast().follows(all.get(1))).as("also if a delivery is retried").isTrue();
  }
}
