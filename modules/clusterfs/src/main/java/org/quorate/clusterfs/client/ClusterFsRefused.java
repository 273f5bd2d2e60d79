package org.quorate.clusterfs.client;

import java.io.IOException;

/** The daemon refused the request; the message is the daemon's. */
public final class ClusterFsRefused extends IOException {
  private static final long serialVersionUID = 1L;

  public ClusterFsRefused(String message) {
    super(message);
  }
}
