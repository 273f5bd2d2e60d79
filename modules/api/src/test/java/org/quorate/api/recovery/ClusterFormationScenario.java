package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.api.cluster.FakeHost;
import org.quorate.api.cluster.FakeNetwork;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.membership.ClusterFormation;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.model.NodeName;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;

/** The daemon dies in {@code pvecm create} after it wrote only Corosync's local files. */
final class ClusterFormationScenario implements CrashScenario {
  @Override
  public OperationKind kind() {
    return ClusterFormation.KIND;
  }

  @Override
  public CrashedNode crashIn(String phase, Path directory) throws Exception {
    Journal crashing = Journal.in(directory);
    TrackedCrash crash = new TrackedCrash(crashing, kind());
    ClusterFiles files =
        new ClusterFiles(
            Files.createDirectories(directory.resolve("pve")),
            directory.resolve("corosync"),
            directory.resolve("db"));
    CorosyncConf conf =
        CorosyncConf.create(
            NewCluster.of("demo", NODE, new TreeMap<>(Map.of(0, new LinkAddress("10.0.1.2")))));
    crash.run(
        () -> formation(files, crashing).create(conf, crash.atLine("Writing corosync config")));
    assertThat(files.sharedConf()).doesNotExist();
    return new CrashedNode() {
      @Override
      public Journal restart() {
        Journal journal = Journal.in(directory);
        formation(files, journal).registerRecovery();
        return journal;
      }

      @Override
      public void verifyRecovered() throws IOException {
        assertThat(Files.readAllBytes(files.sharedConf())).isEqualTo(conf.bytes());
        assertThat(files.localConf()).hasBinaryContent(conf.bytes());
        assertThat(files.database().resolve("quorate-unfinished")).doesNotExist();
      }
    };
  }

  private static final NodeName NODE = new NodeName("node1");

  private static ClusterFormation formation(ClusterFiles files, Journal journal) {
    ClusterState state =
        new ClusterState(
            () -> new ClusterInfo(NODE, 1, true, true, true, false, "demo", 1, 3, List.of()),
            () -> true);
    return new ClusterFormation(
        files,
        new FakeHost(),
        state,
        NODE,
        () -> {},
        new FakeNetwork(),
        0,
        new IsolationReason(files.database()),
        journal,
        _ -> {});
  }
}
