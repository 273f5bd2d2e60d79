package org.quorate.ha.lrm;

import java.util.Locale;
import java.util.Set;
import org.quorate.model.ServiceId;

/**
 * A shutdown request for an LRM, with {@code datacenter.cfg}'s shutdown policy.
 *
 * @param noTakeover the node is going down and no other node will take over its guests: the LRM
 *     stops the running ones and does not wait for a master
 * @param syncPending the final sync of replicated HA guests has not ended: the LRM keeps its lock
 * @param stoppedLast the guests that run on during that sync, which would delay their failover
 */
public record ShutdownRequest(
    Kind kind, Policy policy, boolean noTakeover, boolean syncPending, Set<ServiceId> stoppedLast) {
  /** A request that follows the policy. */
  public ShutdownRequest(Kind kind, Policy policy) {
    this(kind, policy, false, false, Set.of());
  }

  /** The request that replaces this one when no other node will take the guests. */
  public ShutdownRequest withoutTakeover() {
    return new ShutdownRequest(
        kind,
        policy == Policy.MIGRATE ? Policy.CONDITIONAL : policy,
        true,
        syncPending,
        stoppedLast);
  }

  public ShutdownRequest withSyncPending(boolean pending) {
    return new ShutdownRequest(kind, policy, noTakeover, pending, stoppedLast);
  }

  public ShutdownRequest withStoppedLast(Set<ServiceId> guests) {
    return new ShutdownRequest(kind, policy, noTakeover, syncPending, Set.copyOf(guests));
  }

  /** Whether the node shuts down, and not only the daemon. */
  public boolean nodeGoesDown() {
    return switch (kind) {
      case RESTART_DAEMON -> false;
      case REBOOT_NODE, POWER_OFF_NODE -> true;
    };
  }

  /** Why the LRM stops. */
  public enum Kind {
    RESTART_DAEMON,
    REBOOT_NODE,
    POWER_OFF_NODE;

    /** The value used in events. */
    String text() {
      return switch (this) {
        case RESTART_DAEMON -> "restart";
        case REBOOT_NODE -> "reboot";
        case POWER_OFF_NODE -> "shutdown";
      };
    }
  }

  /** {@code ha: shutdown_policy=} of datacenter.cfg; an unknown value counts as conditional. */
  public enum Policy {
    CONDITIONAL,
    FREEZE,
    FAILOVER,
    MIGRATE;

    /** The value used in the settings and in events. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Whether the CRM stops now. In a daemon restart it outlasts the LRM, because no other master may
   * be left to freeze this node's services; the last quarter of the time is its own.
   */
  public boolean stopsCrm(boolean lrmEnded, long waitedMs, long limitMs) {
    return nodeGoesDown() || lrmEnded || waitedMs >= limitMs - limitMs / 4;
  }
}
