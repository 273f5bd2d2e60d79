package org.quorate.cluster.config;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.quorate.corosync.conf.CorosyncConf;

/** Reads and writes the cluster's corosync.conf. */
public interface CorosyncConfiguration {
  /** Reads the current configuration; refused on a node without cluster or quorum. */
  CorosyncConf read() throws IOException;

  void change(UnaryOperator<CorosyncConf> edit) throws IOException, InterruptedException;
}
