package org.quorate.clusterfs.client;

import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** The daemon refused the request; the message is the daemon's. */
public final class ClusterFsRefused extends ExplainedIOException {
  private static final long serialVersionUID = 1L;

  public ClusterFsRefused(Message message) {
    super(message);
  }
}
