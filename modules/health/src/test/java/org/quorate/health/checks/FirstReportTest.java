package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.health.node.HostReadings;
import org.quorate.health.node.NodeReport;
import org.quorate.health.node.NodeReporter;
import org.quorate.operations.schedule.Scheduler;

class FirstReportTest {
  @Test
  void aNodeReportsOnlyAfterItHasReplacedItsOldStatus(@TempDir Path directory) throws Exception {
    List<String> events = new CopyOnWriteArrayList<>();
    try (TestCluster cluster = new TestCluster(directory, 3);
        Scheduler scheduler = new Scheduler(InstantSource.system())) {
      new NodeReporter(
              TestCluster.name(1),
              new HostReadings(directory, directory),
              List::of,
              List::of,
              cluster,
              (key, _) -> events.add(key),
              cluster.module.cluster().reporting(),
              InstantSource.system())
          .schedule(
              scheduler,
              () -> {
                boolean published = !events.isEmpty();
                events.add(published ? "new status" : "old status");
                return published;
              });
      await().atMost(Duration.ofMinutes(1)).until(() -> events.contains(NodeReport.KEY));
    }
    assertThat(events).startsWith("old status", "new status", NodeReport.KEY);
  }
}
