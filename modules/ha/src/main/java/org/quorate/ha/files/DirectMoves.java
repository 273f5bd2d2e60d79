package org.quorate.ha.files;

import java.io.IOException;
import java.util.Optional;
import org.quorate.ha.situation.GuestText;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relocates a stopped guest to another node by moving its configuration, as a recovery does. For a
 * node whose quorate-api is down or hangs, and only for guests without local data.
 */
public final class DirectMoves {
  private static final Logger LOG = LoggerFactory.getLogger(DirectMoves.class);

  private final HaFiles files;
  private final NodeName self;

  public DirectMoves(HaFiles files, NodeName self) {
    this.files = files;
    this.self = self;
  }

  /** Whether the guest is on the target now. Call only for a guest that has no process here. */
  public boolean move(ServiceId sid, NodeName target) {
    try {
      Optional<String> text = files.tree().read(HaFiles.guestPath(sid, self));
      if (text.isEmpty() || !GuestText.lock(text.get()).isEmpty()) {
        return false;
      }
      if (new TieFiles(files).withoutReplicas(sid, self).barrier(target).isPresent()) {
        return false;
      }
      files.moveGuest(sid, self, target);
      LOG.info("reassigning {} to {} without quorate-api", sid, target);
      return true;
    } catch (IOException failed) {
      LOG.warn("cannot reassign {} to {}: {}", sid, target, failed.getMessage());
      return false;
    }
  }
}
