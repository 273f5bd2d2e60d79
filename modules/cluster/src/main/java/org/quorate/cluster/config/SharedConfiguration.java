package org.quorate.cluster.config;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The corosync.conf that all nodes share, changed by one of them at a time. */
public final class SharedConfiguration implements CorosyncConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(SharedConfiguration.class);

  private final ClusterFiles files;
  private final QuorumGuard guard;

  public SharedConfiguration(ClusterFiles files, ClusterFsClient clusterFs) {
    this(files, new QuorumGuard(files, new ClusterState(clusterFs)));
  }

  public SharedConfiguration(ClusterFiles files, QuorumGuard guard) {
    this.guard = guard;
    this.files = files;
  }

  @Override
  public CorosyncConf read() throws IOException {
    return files
        .conf()
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "cluster.not-created",
                    "this node is not in a cluster: create one with 'pvecm create'")));
  }

  @Override
  public void change(UnaryOperator<CorosyncConf> edit) throws IOException, InterruptedException {
    try (ClusterLock lock = ClusterLock.take(files.etcPve(), QuorumGuard.LOCK)) {
      guard.write(edit.apply(read())).ifPresent(LOG::warn);
    }
  }
}
