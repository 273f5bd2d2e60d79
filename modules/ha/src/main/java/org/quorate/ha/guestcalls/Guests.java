package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.hold.driver.GuestHolds;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The operations of the LRM's jobs on this node's guests. The methods may block for minutes. Their
 * results come from the guest's observed state, not from an API response.
 */
public interface Guests {
  /** The services among these whose guest runs on this node now. */
  Set<ServiceId> running(Set<ServiceId> services) throws IOException;

  /**
   * Restores the requested states that an interrupted operation left changed in {@code /etc/pve}.
   */
  default void repairRequests() throws IOException {}

  /**
   * Those of these services that this host may still write for, although they need not run:
   * containers whose volumes are not proven released, and VMs whose writes may be pending.
   */
  default Set<ServiceId> attached(Set<ServiceId> services) {
    return Set.of();
  }

  /** Those of these services that are migrating to this node and do not run yet. */
  default Set<ServiceId> arriving(Set<ServiceId> services) {
    return Set.of();
  }

  /**
   * What would make a start on this node fail now, wherever the guest is; empty = no known
   * obstacle.
   *
   * @throws IOException if the check itself failed
   */
  default Optional<Message> obstacle(ServiceId sid) throws IOException {
    return Optional.empty();
  }

  /** Whether a user or an I/O error has paused the guest: it will resume, and must not be reset. */
  default boolean isPaused(ServiceId sid) {
    return false;
  }

  /** QEMU's run state if the guest has a process but can never resume, as after a panic. */
  default Optional<String> haltedState(ServiceId sid) {
    return Optional.empty();
  }

  /** Starts the guest; true = it runs. */
  boolean start(ServiceId sid);

  /**
   * Starts a guest that was recovered from another node; true = it runs.
   *
   * @param proof the former node is proven off, so its stale image locks and multi-mount protection
   *     are ignored
   */
  default boolean start(ServiceId sid, RecoveryProof proof) {
    return start(sid);
  }

  /**
   * Shuts the guest down, by force after the timeout; true = it can no longer write.
   *
   * @param timeoutSeconds null = {@code down} of the guest's {@code startup}, else 60 s; 0 = by
   *     force at once
   */
  boolean stop(ServiceId sid, @Nullable Integer timeoutSeconds);

  /**
   * Runs the replication jobs of a stopped guest; false = one of them failed. An interrupt cancels
   * them.
   */
  default boolean syncReplicas(ServiceId sid) {
    return true;
  }

  /** Migrates the guest and its configuration; true = it is on the target. */
  boolean move(ServiceId sid, NodeName target, boolean live);

  /**
   * Whether a start was requested, possibly by an earlier daemon, and is not known to have
   * finished.
   */
  default boolean startUnderWay(ServiceId sid) {
    return false;
  }

  /** Passes the node's holds; call once, before any job. */
  default void heldBy(GuestHolds holds) {}

  /** Whether any operation that may start a guest here is not known to have finished. */
  default boolean anyStartUnderWay() {
    return false;
  }

  /** The same without the operations on these held guests. */
  default boolean anyStartUnderWay(Set<ServiceId> held) {
    return anyStartUnderWay();
  }

  /** Requests cancellation of the guest's operation in progress; returns immediately. */
  default void cancel(ServiceId sid) {}
}
