package org.quorate.cluster.config;

import java.util.Optional;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cfg.Cfg;
import org.quorate.corosync.quorum.VoteFlag;
import org.quorate.corosync.quorum.VoteQuorum;

/** Whether the quorum device casts its vote, as this node's Corosync sees it. */
public final class QDeviceVote {
  private QDeviceVote() {}

  /** Empty if Corosync does not answer. */
  public static Optional<Boolean> ofThisNode() {
    try (Cfg cfg = Cfg.connect();
        VoteQuorum votes = VoteQuorum.connect()) {
      return votes
          .info(cfg.localNodeId())
          .map(info -> info.has(VoteFlag.DEVICE_REGISTERED) && info.has(VoteFlag.DEVICE_CAST_VOTE));
    } catch (CorosyncUnavailable down) {
      return Optional.empty();
    }
  }
}
