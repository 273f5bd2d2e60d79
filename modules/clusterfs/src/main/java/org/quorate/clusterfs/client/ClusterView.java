package org.quorate.clusterfs.client;

import java.util.List;
import java.util.Optional;
import org.quorate.model.NodeName;

/** Membership, published status and log of the cluster, as quorate-clusterfs reports them. */
public interface ClusterView {
  /**
   * Quorum and membership.
   *
   * @throws org.quorate.model.Refused while the daemon does not answer
   */
  ClusterInfo info();

  /** What a node last published under a key; empty also while nobody can be asked. */
  Optional<byte[]> published(NodeName node, String key);

  /** The newest entries of the cluster log, newest first. */
  List<LogEntry> log(int max);
}
