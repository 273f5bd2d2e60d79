package org.quorate.ha.daemon;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.storage.ScsiReservations;
import org.quorate.ha.fencing.driver.GuardedDisks;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.watch.Cluster;
import org.quorate.model.NodeName;

/** Derives from the cluster's files which SCSI disks are reserved for which nodes. */
record SharedDisks(NodeName node, HaFiles files, Cluster cluster)
    implements ScsiReservations.Setup {
  @Override
  public Set<String> storages() throws IOException {
    return GuardedDisks.reserved(files);
  }

  @Override
  public Map<String, Integer> nodes() throws IOException {
    return cluster
        .info()
        .orElseThrow(() -> new IOException("the cluster file system does not respond"))
        .nodes()
        .stream()
        .collect(Collectors.toMap(one -> one.name().value(), ClusterNode::nodeid));
  }

  @Override
  public String self() {
    return node.value();
  }
}
