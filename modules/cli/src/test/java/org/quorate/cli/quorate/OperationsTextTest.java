package org.quorate.cli.quorate;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@code quorate operations} prints. */
class OperationsTextTest {
  @Test
  void anOperationIsShownWithItsTaskVolumesAndError() {
    Map<String, Object> operation =
        Map.of(
            "kind",
            "disk-allocation",
            "subject",
            "105",
            "phase",
            "disks",
            "state",
            "waiting",
            "upid",
            "UPID:x",
            "allocated",
            List.of("nas:105/vm-105-disk-0.raw"),
            "error",
            "storage 'nas' is offline");
    List<Map<String, Object>> jobs =
        List.of(
            Map.of("name", "backup-jobs", "interval_ms", 10_000, "last_run", 60),
            Map.of("name", "hung", "interval_ms", 500, "running_since", 0),
            Map.of("name", "broken", "interval_ms", 1000, "last_run", 0, "error", "no quorum"));

    assertThat(
            OperationsText.lines(
                Map.of("operations", List.of(operation), "jobs", jobs), ZoneOffset.UTC))
        .containsExactly(
            "OPERATION                  PHASE        STATE       SUBJECT",
            "disk-allocation            disk change  waiting     105",
            "  task: UPID:x",
            "  volume: nas:105/vm-105-disk-0.raw",
            "  if interrupted: only volumes that no VM configuration references are removed",
            "  last error: storage 'nas' is offline",
            "",
            "JOB                         INTERVAL  LAST RUN             STATUS",
            "backup-jobs                     10 s  1970-01-01 00:01:00  OK",
            "hung                           0.5 s  -                    running since 1970-01-01 00:00:00",
            "broken                           1 s  1970-01-01 00:00:00  failed: no quorum");
  }

  @Test
  void anIdleNodeSaysSo() {
    assertThat(
            OperationsText.lines(
                Map.of("operations", List.of(), "jobs", List.of()), ZoneOffset.UTC))
        .startsWith("No unfinished operations.");
  }
}
