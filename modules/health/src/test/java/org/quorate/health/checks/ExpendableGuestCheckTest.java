package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.health.Finding;
import org.quorate.health.HealthStatus;

/** A guest that is down as its settings allow is no emergency. */
class ExpendableGuestCheckTest {
  @Test
  void aGuestThatWaitsForMemoryIsAWarning(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.guest("memory: 512\n");
      cluster.manager(
          "stopped",
          """
          "quorate_displaced":{"vm:100":{"down":1,"node":"node2","bytes":1,"since":1}},
          """);
      assertThat(cluster.check("ha").checks().getFirst().outcome().findings())
          .filteredOn(finding -> finding.id().equals("ha/vm:100"))
          .extracting(Finding::status)
          .containsExactly(HealthStatus.WARNING);
    }
  }
}
