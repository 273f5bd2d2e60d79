package org.quorate.cluster.status;

/** A pool in /cluster/resources. */
public record ReportedPool(String id, Kind type, String pool) implements ClusterResource {
  public enum Kind {
    POOL
  }
}
