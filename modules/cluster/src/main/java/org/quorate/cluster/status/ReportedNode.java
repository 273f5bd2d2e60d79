package org.quorate.cluster.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * A node in /cluster/resources and /nodes.
 *
 * @param level the subscription, which is always empty
 * @param unresponsive it is a member, but its cluster file system does not respond
 */
public record ReportedNode(
    String id,
    Kind type,
    NodeName node,
    Status status,
    String level,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean unresponsive,
    @JsonUnwrapped ReportedUsage usage,
    @Nullable String hastate)
    implements ClusterResource {
  public enum Kind {
    NODE
  }

  public enum Status {
    ONLINE,
    OFFLINE
  }

  public boolean online() {
    return status == Status.ONLINE;
  }

  /** What a caller sees of a node that it may not audit. */
  public ReportedNode withoutUsage() {
    return new ReportedNode(
        id, type, node, status, level, unresponsive, ReportedUsage.UNKNOWN, null);
  }
}
