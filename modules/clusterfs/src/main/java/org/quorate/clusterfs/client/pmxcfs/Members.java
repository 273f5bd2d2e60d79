package org.quorate.clusterfs.client.pmxcfs;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The file {@code .members}: the nodes that the file system knows, and those it is connected to.
 *
 * @param self this node
 * @param clustered false on a standalone node
 * @param cluster its name
 * @param configVersion of {@code corosync.conf}
 * @param nodes with {@code online}; only Corosync knows whether they are members
 */
record Members(
    NodeName self, boolean clustered, String cluster, long configVersion, List<ClusterNode> nodes) {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  Members {
    nodes = List.copyOf(nodes);
  }

  /**
   * Parses the file.
   *
   * @throws InvalidInput if it has another format
   */
  static Members parse(String text) {
    JsonNode file;
    try {
      file = JSON.readTree(text);
    } catch (JacksonException broken) {
      throw new InvalidInput(".members is not JSON: " + Quoted.of(broken.getOriginalMessage()));
    }
    List<ClusterNode> nodes = new ArrayList<>();
    for (Map.Entry<String, JsonNode> node : file.path("nodelist").properties()) {
      JsonNode facts = node.getValue();
      nodes.add(
          new ClusterNode(
              new NodeName(node.getKey()),
              facts.path("id").asInt(0),
              false,
              facts.path("online").asInt(0) == 1,
              facts.path("ip").asString("")));
    }
    JsonNode cluster = file.path("cluster");
    return new Members(
        new NodeName(file.path("nodename").asString("")),
        cluster.isObject(),
        cluster.path("name").asString(""),
        cluster.path("version").asLong(0),
        nodes);
  }

  /**
   * Combines this with Corosync's view of the cluster.
   *
   * @param present ids of the nodes in Corosync's membership
   */
  ClusterInfo with(boolean quorate, Set<Integer> present) {
    List<ClusterNode> seen =
        nodes.stream()
            .map(node ->
                new ClusterNode(
                    node.name(),
                    node.nodeid(),
                    present.contains(node.nodeid()),
                    node.online() && present.contains(node.nodeid()),
                    node.ip()))
            .toList();
    var own = seen.stream().filter(node -> node.name().equals(self)).findFirst();
    return new ClusterInfo(
        self,
        own.map(ClusterNode::nodeid).orElse(0),
        clustered,
        quorate || !clustered,
        own.map(ClusterNode::online).orElse(!clustered),
        true,
        cluster,
        configVersion,
        0,
        seen);
  }
}
