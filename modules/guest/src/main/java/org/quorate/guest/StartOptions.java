package org.quorate.guest;

import java.util.Optional;
import org.quorate.model.NodeName;

/**
 * How a guest is started.
 *
 * <p>A hypervisor locks the images that it writes to. On a network file system, the lock of a node
 * that lost power remains: with NFSv4 for the server's lease time (90 s), with NFSv3 until that
 * node is back. A recovered guest starts although its images are still locked, and takes no image
 * locks. Only the HA manager, which has the proof of fencing, may request that.
 *
 * @param ignoreLock start although the configuration is locked
 * @param recovered it is proven that the guest's previous instance can no longer write
 * @param waitForQuorum wait some seconds if quorum is missing, instead of refusing at once
 * @param fencedNode the node that the proof is about, if it is known
 */
public record StartOptions(
    boolean ignoreLock, boolean recovered, boolean waitForQuorum, Optional<NodeName> fencedNode) {
  /** An ordinary start. */
  public static final StartOptions DEFAULT = new StartOptions(false, false, false);

  public StartOptions(boolean ignoreLock, boolean recovered, boolean waitForQuorum) {
    this(ignoreLock, recovered, waitForQuorum, Optional.empty());
  }

  /** With the proof that this node can no longer write to the guest's volumes. */
  public StartOptions recoveredFrom(NodeName fenced) {
    return new StartOptions(ignoreLock, true, waitForQuorum, Optional.of(fenced));
  }

  public StartOptions withIgnoreLock(boolean ignore) {
    return new StartOptions(ignore, recovered, waitForQuorum, fencedNode);
  }

  public StartOptions waitingForQuorum() {
    return new StartOptions(ignoreLock, recovered, true, fencedNode);
  }
}
