package org.quorate.api.overview;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.status.ClusterResources;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.model.Message;

/**
 * A row of /cluster/status. That of the cluster has {@code version}, {@code nodes} and {@code
 * quorate}; that of a node has the components after them.
 *
 * @param spaceLevel absent while the node's database has enough disk space
 */
public record ClusterStatusRow(
    Kind type,
    String id,
    String name,
    @Nullable Long version,
    @Nullable Integer nodes,
    @Nullable Boolean quorate,
    @Nullable Integer nodeid,
    @Nullable String ip,
    @Nullable Boolean online,
    @Nullable Boolean local,
    @Nullable String level,
    @Nullable String spaceLevel,
    @Nullable Message spaceWarning) {
  public enum Kind {
    CLUSTER,
    NODE
  }

  static ClusterStatusRow of(ClusterInfo info) {
    return new ClusterStatusRow(
        Kind.CLUSTER,
        "cluster",
        info.cluster(),
        info.configVersion(),
        info.nodes().size(),
        info.quorate(),
        null,
        null,
        null,
        null,
        null,
        null,
        null);
  }

  static ClusterStatusRow of(ClusterInfo info, ClusterNode node, Optional<DatabaseSpace> scarce) {
    return new ClusterStatusRow(
        Kind.NODE,
        "node/" + node.name(),
        node.name().value(),
        null,
        null,
        null,
        info.clustered() ? node.nodeid() : 0,
        node.ip(),
        ClusterResources.isOnline(info, node),
        node.name().equals(info.node()),
        "",
        scarce.map(space -> space.level().word()).orElse(null),
        scarce.map(DatabaseSpace::warning).orElse(null));
  }
}
