package org.quorate.ha.explain;

import java.util.Optional;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Says what a held guest waits for. "It" is the guest.
 *
 * @param obstacle empty while its node has no lease
 */
record HeldText(ServiceId sid, NodeName node, Optional<HoldObstacle> obstacle) {
  /** The state of its service then explains the wait. */
  boolean awaitsRecovery() {
    return obstacle.equals(Optional.of(HoldObstacle.RECOVERY));
  }

  Message awaited() {
    if (obstacle.isEmpty()) {
      return Message.of("why.awaits-lease", "quorum and a new HA lease on {node}", node);
    }
    return switch (obstacle.get()) {
      case STORAGE, END ->
          Message.of("why.held.awaits-storage", "a response of its storage on {node}", node);
      case CLAIM ->
          Message.of("why.held.awaits-claim", "the other cluster to confirm that this one owns it");
      case RECOVERY, FAILURE ->
          Message.of("why.held.awaits-resume", "the HA manager of {node} to resume it", node);
    };
  }

  /** A guest that is killed without its storage may be unable to start anywhere. */
  Optional<Message> remedy() {
    return obstacle.map(one ->
        switch (one) {
          case STORAGE, END ->
              Message.of(
                  "why.held.restore-storage", "restore the access of {node} to the storage", node);
          case CLAIM ->
              Message.of(
                  "why.held.restore-link",
                  "restore the connection to the other cluster; 'quorate doctor' has the remedies");
          case RECOVERY, FAILURE ->
              Message.of(
                  "why.held.remove-obstacle",
                  "remove the obstacle, or discard its memory and restart it on another node with 'ha-manager relocate {sid} NODE'",
                  sid);
        });
  }
}
