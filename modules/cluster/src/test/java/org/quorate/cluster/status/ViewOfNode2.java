package org.quorate.cluster.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.model.NodeName;

/** Two members, as the second sees them; the first has published these values. */
record ViewOfNode2(boolean node1Responds, Map<String, String> values) implements ClusterView {
  static final NodeName NODE1 = new NodeName("node1");
  static final NodeName NODE2 = new NodeName("node2");

  @Override
  public ClusterInfo info() {
    List<ClusterNode> nodes =
        List.of(
            new ClusterNode(NODE1, 1, true, node1Responds, ""),
            new ClusterNode(NODE2, 2, true, true, ""));
    return new ClusterInfo(NODE2, 2, true, true, true, false, "demo", 1, 1, nodes);
  }

  @Override
  public Optional<byte[]> published(NodeName node, String key) {
    return Optional.ofNullable(values.get(key))
        .filter(_ -> node.equals(NODE1))
        .map(text -> text.getBytes(UTF_8));
  }

  @Override
  public List<LogEntry> log(int max) {
    return List.of();
  }
}
