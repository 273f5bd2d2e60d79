package org.quorate.ha.watch;

import org.jspecify.annotations.Nullable;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.fencing.ledger.LinkReachability;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the state of Corosync's links. Not thread-safe. */
public final class Links implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Links.class);

  /** Null before the first query, and after a failed one. */
  private @Nullable Cfg corosync;

  /** Whether a link to the node is currently up. */
  public LinkReachability to(int nodeid) {
    try {
      if (corosync == null) {
        corosync = Cfg.connect();
      }
      return corosync
          .isReachable(nodeid)
          .map(reachable -> reachable ? LinkReachability.SOME : LinkReachability.NONE)
          .orElse(LinkReachability.UNKNOWN);
    } catch (CorosyncUnavailable away) {
      LOG.debug(
          "cannot read the status of the links to node {}: {}", nodeid, ErrorText.describe(away));
      close();
      return LinkReachability.UNKNOWN;
    }
  }

  @Override
  public void close() {
    if (corosync != null) {
      corosync.close();
      corosync = null;
    }
  }
}
