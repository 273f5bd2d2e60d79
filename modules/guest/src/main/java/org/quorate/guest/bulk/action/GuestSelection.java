package org.quorate.guest.bulk.action;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * A selection of a node's guests.
 *
 * @param named only these; empty for all of the node's
 * @param anyway also start those without {@code onboot}
 * @param workers the number of parallel guests; 0 for datacenter.cfg's {@code max_workers}
 * @param lockWait how long to wait for a guest that a live operation has locked
 * @param follower empty to leave guests that move to another node alone
 */
public record GuestSelection(
    SortedSet<VmId> named,
    boolean anyway,
    int workers,
    Duration lockWait,
    Optional<Follower> follower) {
  public static final GuestSelection ALL = new GuestSelection(new TreeSet<>(), false, 0);

  public GuestSelection {
    named = new TreeSet<>(named);
  }

  /** Waits for no guest, and follows none. */
  public GuestSelection(SortedSet<VmId> named, boolean anyway, int workers) {
    this(named, anyway, workers, Duration.ZERO, Optional.empty());
  }

  /** Runs the action for one guest on another node, as the same user. */
  @FunctionalInterface
  public interface Follower {
    /** Returns whether it is known to have succeeded. */
    boolean follow(VmId vmid, NodeName node, Progress log) throws InterruptedException;
  }

  public boolean everything() {
    return named.isEmpty();
  }

  public boolean has(VmId vmid) {
    return everything() || named.contains(vmid);
  }
}
