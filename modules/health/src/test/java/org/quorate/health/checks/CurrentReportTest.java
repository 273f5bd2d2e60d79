package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ha.files.HaFiles;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;

/** The report for commands and the console follows this node's boot, and maintenance mode. */
class CurrentReportTest {
  @TempDir Path directory;

  /** The kernel is older than init, as in a container. */
  private TestCluster booted() throws IOException {
    Files.createDirectories(directory.resolve("proc/1"));
    Files.writeString(directory.resolve("proc/uptime"), "1020.00 7.00\n");
    Files.writeString(
        directory.resolve("proc/1/stat"), "1 (init) " + "0 ".repeat(19) + "100000 0\n");
    return new TestCluster(directory, 3, false);
  }

  private static void shows(TestCluster cluster, String check, HealthStatus status, String text) {
    await()
        .untilAsserted(() -> {
          HealthReport report = cluster.module.monitor().current(check);
          assertThat(report.status()).isEqualTo(status);
          assertThat(report.checks().getFirst().outcome().text()).contains(text);
        });
  }

  @Test
  void aBootExplainsMissingQuorumForTwoMinutes() throws Exception {
    try (TestCluster cluster = booted()) {
      cluster.pass(Duration.ofSeconds(95));
      shows(cluster, "quorum", HealthStatus.UNKNOWN, "this node is starting");
      cluster.pass(Duration.ofSeconds(5));
      shows(cluster, "quorum", HealthStatus.CRITICAL, "has no quorum");
    }
  }

  @Test
  void aBootExplainsALateDaemonButNoLossOfQuorum() throws Exception {
    try (TestCluster cluster = booted()) {
      cluster.host(1).haRuns = false;
      cluster.write(
          HaFiles.lrmPath(TestCluster.name(1)),
          "{\"state\":\"active\",\"mode\":\"active\",\"timestamp\":1,\"results\":{}}");
      cluster.quorate = true;
      cluster.pass(Duration.ofSeconds(5));
      shows(cluster, "ha", HealthStatus.WARNING, "has not started yet");
      cluster.pass(Duration.ofSeconds(30));
      shows(cluster, "ha", HealthStatus.CRITICAL, "does not respond");
      cluster.quorate = false;
      shows(cluster, "quorum", HealthStatus.CRITICAL, "has no quorum");
    }
  }

  @Test
  void maintenanceModeShowsBeforeTheChecksAreDue() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.pass(Duration.ofSeconds(1));
      shows(cluster, "ha", HealthStatus.OK, "armed");
      cluster.manager("started", "\"node_request\":{\"node3\":{\"maintenance\":1}},");
      shows(cluster, "ha", HealthStatus.WARNING, "node3 is in maintenance mode");
      cluster.manager("started", "");
      shows(cluster, "ha", HealthStatus.OK, "armed");
    }
  }
}
