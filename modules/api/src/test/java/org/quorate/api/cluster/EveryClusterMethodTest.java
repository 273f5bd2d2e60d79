package org.quorate.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.AnyCalls;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.config.QuorumGuard;
import org.quorate.cluster.config.SharedConfiguration;
import org.quorate.cluster.link.ClusterLinks;
import org.quorate.cluster.link.LinkReport;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.model.NodeName;
import org.quorate.testing.Seeds;

/**
 * Calls the cluster membership methods with arbitrary parameters, on a standalone node and on one
 * that accepts joins. Services, networks and Corosync are faked.
 */
class EveryClusterMethodTest {
  private static final NodeName SELF = new NodeName("first");

  @TempDir Path root;
  private ClusterFiles files;

  @BeforeEach
  void directories() throws IOException {
    files =
        new ClusterFiles(
            Files.createDirectory(root.resolve("pve")),
            Files.createDirectory(root.resolve("corosync")),
            Files.createDirectory(root.resolve("db")));
  }

  private ClusterInfo info() {
    return new ClusterInfo(
        SELF,
        1,
        Files.exists(files.localConf()),
        true,
        true,
        false,
        "demo",
        1,
        3,
        List.of(new ClusterNode(SELF, 1, true, true, "192.0.2.1")));
  }

  private void search() {
    MethodSet forming =
        MembershipMethods.of(
            files, new ClusterState(this::info, () -> true), SELF, files.database());
    LinkReport links =
        new LinkReport(
            new FakeNetwork().addresses(), 1, new TreeMap<>(Map.of(0, true)), new TreeMap<>());
    LinkMethods network =
        new LinkMethods(
            new ClusterLinks(
                new SharedConfiguration(
                    files, new QuorumGuard(files, new ClusterState(this::info, () -> true))),
                node -> links.answer(),
                SELF,
                () -> links));
    assertThat(
            AnyCalls.defects(new MethodTable(List.of(forming, network)), root, Seeds.ofRun(), 40))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }

  @Test
  void noCallIsADefectOnANodeAlone() {
    search();
  }

  @Test
  void noCallIsADefectInACluster() throws IOException {
    var address = new TreeMap<>(Map.of(0, new LinkAddress("192.0.2.1")));
    CorosyncConf conf = CorosyncConf.create(NewCluster.of("demo", SELF, address));
    files.writeLocal(conf.bytes(), ClusterFiles.newAuthKey());
    files.writeShared(conf);
    search();
  }
}
