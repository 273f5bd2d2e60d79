package org.quorate.health.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.cluster.drift.Drift;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;

class NodeReportTest {
  @Test
  void aReportSurvivesPublication() {
    NodeReport report =
        new NodeReport(
            1,
            "1.0",
            Optional.of("1.1"),
            Optional.of(Message.EMPTY),
            Optional.of(new NodeReport.DiskSpace(3, 2, 1)),
            Optional.of(
                List.of(
                    new NodeReport.PeerLink(0, 2, true, Optional.of(0.25)),
                    new NodeReport.PeerLink(1, 2, false, Optional.empty()))),
            Optional.empty(),
            Optional.of(
                List.of(
                    new NodeReport.ReplicationStatus(
                        "100-0", "node2", 1, 2, 3, 4.5, 6, Message.of("a.full", "no space")))),
            Optional.of(
                List.of(new FileNotice("/etc/vzdump.conf", 2, Message.verbatim("unknown option")))),
            Optional.of(List.of(new Drift(Drift.Kind.DAEMONS, "corosync"))),
            Optional.of("its disk hangs"),
            Optional.of(List.of()));
    assertThat(CompressedJson.read(CompressedJson.codedBytes(report), NodeReport.class))
        .contains(report);
    assertThat(CompressedJson.read(CompressedJson.codedBytes(report), Object.class).toString())
        .as("as release 0.3.0 reads it")
        .contains("problem=no space", "reason=unknown option");
  }

  @Test
  void anotherReleaseMayAddAndOmitParts() {
    byte[] value =
        CompressedJson.bytes(Map.of("timeMs", 1, "runningVersion", "2.0", "later", true));
    assertThat(CompressedJson.read(value, NodeReport.class).orElseThrow().links()).isEmpty();
  }

  @Test
  void aReplicationJobIsReadFromItsRow() {
    assertThat(
            ReplicationJobState.summarize(
                List.of(
                    Map.of(
                        "id",
                        "100-0",
                        "target",
                        "b",
                        "last_sync",
                        1,
                        "last_try",
                        2,
                        "next_sync",
                        3,
                        "fail_count",
                        4,
                        "warning",
                        "incomplete"))))
        .containsExactly(
            new NodeReport.ReplicationStatus(
                "100-0", "b", 1, 2, 3, 0, 4, Message.verbatim("incomplete")));
  }
}
