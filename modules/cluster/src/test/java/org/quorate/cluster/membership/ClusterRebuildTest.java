package org.quorate.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.FakeHost;
import org.quorate.cluster.config.AppliedVotes;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.model.NodeName;
import org.quorate.model.net.Cidr;

class ClusterRebuildTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");

  @TempDir Path dir;
  private final FakeHost host = new FakeHost();
  private ClusterFiles files;
  private boolean applied = true;

  private record Network(boolean responds) implements HostNetwork {
    @Override
    public List<Cidr> addresses() {
      return List.of();
    }

    @Override
    public List<String> named(NodeName host) {
      return List.of();
    }

    @Override
    public boolean reaches(LinkAddress from, String address) {
      return responds;
    }
  }

  @BeforeEach
  void twoNodesAndAQDevice() throws IOException {
    files = new ClusterFiles(dir, dir.resolve("corosync"), dir.resolve("db"));
    CorosyncConf conf =
        CorosyncConf.create(new NewCluster("c", NODE1, 1, 1, link("192.0.2.1")))
            .withNode(NODE2, 1, link("192.0.2.2"))
            .withWitness("192.0.2.3");
    files.writeLocal(conf.bytes(), ClusterFiles.newAuthKey());
    files.writeShared(conf);
  }

  private static SortedMap<Integer, LinkAddress> link(String address) {
    return new TreeMap<>(Map.of(0, new LinkAddress(address)));
  }

  private void rebuild(boolean responds, NodeName... lost) throws Exception {
    List<ClusterNode> nodes = List.of(new ClusterNode(NODE1, 1, true, true, ""));
    ClusterState state =
        new ClusterState(
            () ->
                new ClusterInfo(
                    NODE1, 1, true, !host.services.isEmpty(), true, false, "c", 1, 1, nodes),
            () -> true);
    AppliedVotes votes = new AppliedVotes(_ -> applied, Duration.ZERO);
    new ClusterRebuild(files, host, state, new Network(responds), votes).run(Set.of(lost), host);
  }

  @Test
  void theLostNodesMustBeNamedAndSilent() {
    assertThatThrownBy(() -> rebuild(false)).hasMessageEndingWith("--powered-off node2");
    assertThatThrownBy(() -> rebuild(true, NODE2)).hasMessageContaining("still responds");
    assertThat(host.services).isEmpty();
  }

  @Test
  void aRebuildFailsUntilCorosyncHasAppliedItsVotes() throws Exception {
    applied = false;
    for (int run = 0; run < 2; run++) {
      assertThatThrownBy(() -> rebuild(false, NODE2)).hasMessageContaining("has not applied");
    }
    applied = true;
    rebuild(false, NODE2);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 3})
  void anInterruptedRebuildCanBeRepeated(int steps) throws Exception {
    host.untilPowerCut = steps;
    assertThatThrownBy(() -> rebuild(false, NODE2)).isInstanceOf(FakeHost.PowerCut.class);
    rebuild(false, NODE2);
    CorosyncConf conf = files.conf().orElseThrow();
    assertThat(conf.nodes()).extracting(ConfNode::votes).containsExactly(1, 0);
    assertThat(conf.deviceVotes()).isZero();
    assertThat(files.localConf()).hasSameBinaryContentAs(files.sharedConf());
  }
}
