package org.quorate.cluster.status;

/** A row of /cluster/resources. Sizes are in bytes, and times in seconds. */
public sealed interface ClusterResource
    permits ReportedGuest, ReportedNode, ReportedStorage, ReportedPool {
  String id();
}
