package org.quorate.cluster.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.NodeName;

class ClusterMembersTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");

  private record View(ClusterInfo info) implements ClusterView {
    @Override
    public Optional<byte[]> published(NodeName node, String key) {
      return Optional.empty();
    }

    @Override
    public List<LogEntry> log(int max) {
      return List.of();
    }
  }

  private static ClusterMembers onNode2(boolean node1Responds) {
    List<ClusterNode> nodes =
        List.of(
            new ClusterNode(NODE1, 1, true, node1Responds, ""),
            new ClusterNode(NODE2, 2, true, true, ""));
    return new ClusterMembers(
        new View(new ClusterInfo(NODE2, 2, true, true, true, false, "demo", 1, 1, nodes)), NODE2);
  }

  @Test
  void theClustersJobsPassOverAMemberWithoutItsClusterFileSystem() {
    assertThat(onNode2(true).isFirst()).isFalse();
    assertThat(onNode2(false).isFirst()).isTrue();
    assertThat(onNode2(false).others()).containsExactly(NODE1);
  }
}
