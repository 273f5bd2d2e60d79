package org.quorate.api.cluster;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.quorate.api.ApiException;
import org.quorate.api.cluster.witness.WitnessMethods;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.corosync.conf.CorosyncConf;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The corosync.conf that all nodes share, changed by one of them at a time. */
public final class SharedConfiguration implements WitnessMethods.Configuration {
  private static final Logger LOG = LoggerFactory.getLogger(SharedConfiguration.class);

  private final ClusterFiles files;
  private final QuorumGuard guard;

  public SharedConfiguration(ClusterFiles files, ClusterFsClient clusterFs) {
    this(files, new QuorumGuard(files, new ClusterState(clusterFs)));
  }

  SharedConfiguration(ClusterFiles files, QuorumGuard guard) {
    this.guard = guard;
    this.files = files;
  }

  @Override
  public CorosyncConf read() throws IOException {
    return files
        .conf()
        .orElseThrow(
            () -> ApiException.failed("this node is in no cluster: 'pvecm create' makes one"));
  }

  @Override
  public void change(UnaryOperator<CorosyncConf> edit) throws IOException, InterruptedException {
    try (ClusterLock lock = ClusterLock.take(files.etcPve(), Admission.LOCK)) {
      guard.write(edit.apply(read())).ifPresent(LOG::warn);
    }
  }
}
