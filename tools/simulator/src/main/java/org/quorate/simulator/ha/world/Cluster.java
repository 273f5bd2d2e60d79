package org.quorate.simulator.ha.world;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.quorate.ha.LockName;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Corosync and /etc/pve, as the HA daemons reach them. An implementation tells each node its {@link
 * Membership} and its copy of the {@link Tree}, and the world which writes took effect.
 */
public interface Cluster {
  /** What becomes of a read of /etc/pve. */
  enum Access {
    ANSWERED,
    BLOCKED,
    FAILED
  }

  /** Messages from one node no longer reach the other. */
  void cut(NodeName from, NodeName to);

  void join(NodeName from, NodeName to);

  /** Disconnects the node from the witness. */
  void cutFromWitness(NodeName node);

  void joinWitness(NodeName node);

  void joinAll();

  /** The node has booted, or lost power. */
  void powerChanged(SimNode node);

  /** The nodes that are quorate with the current links and votes, if they have formed a ring. */
  List<SimNode> majority();

  /**
   * Whether the Corosync link between the two is up, which is known before the membership changes.
   */
  boolean isLinked(SimNode one, SimNode other);

  Access access(SimNode node);

  /** Empty unless the guest's configuration is this node's in its tree. */
  Optional<OwnerStamp> stamp(SimNode node, ServiceId guest);

  /** Whether the node's open epoch has every change that was acknowledged to any node. */
  boolean isComplete(SimNode node);

  /** Writes; the result is also false when the outcome is unknown. */
  void write(SimNode sender, Tree.Write write, Consumer<Boolean> answer);

  /**
   * Asks for another node's lock, in case it was not refreshed within its lifetime.
   *
   * @return whether the caller may break it; false if the file system removes it by itself
   */
  boolean hasExpired(SimNode asking, LockName lock);

  /** Whether a write can take seconds without any membership change. */
  boolean mayStall();
}
