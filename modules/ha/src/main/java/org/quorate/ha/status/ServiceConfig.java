package org.quorate.ha.status;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * A service of {@code resources.cfg} whose guest exists.
 *
 * @param home the node whose directory holds the guest's configuration; only that node may run the
 *     guest
 * @param failback whether the service returns to a preferred node automatically
 * @param autoRebalance whether it may be migrated to balance the nodes' loads
 * @param maxRestart the number of start retries on one node
 * @param maxRelocate the number of other nodes tried after that
 * @param group the legacy group it belongs to; null = none
 * @param importance including what it inherits from services that start after it
 */
public record ServiceConfig(
    RequestedState requested,
    NodeName home,
    boolean failback,
    boolean autoRebalance,
    int maxRestart,
    int maxRelocate,
    @Nullable String group,
    Importance importance) {
  /** A service without a priority. */
  public ServiceConfig(
      RequestedState requested,
      NodeName home,
      boolean failback,
      boolean autoRebalance,
      int maxRestart,
      int maxRelocate,
      @Nullable String group) {
    this(
        requested,
        home,
        failback,
        autoRebalance,
        maxRestart,
        maxRelocate,
        group,
        Importance.DEFAULT);
  }

  /**
   * A service with Proxmox VE's defaults: failback, may be rebalanced, one restart and relocation.
   */
  public static ServiceConfig of(RequestedState requested, NodeName home) {
    return new ServiceConfig(requested, home, true, true, 1, 1, null);
  }

  public ServiceConfig withHome(NodeName node) {
    return new ServiceConfig(
        requested, node, failback, autoRebalance, maxRestart, maxRelocate, group, importance);
  }

  public ServiceConfig withRequested(RequestedState state) {
    return new ServiceConfig(
        state, home, failback, autoRebalance, maxRestart, maxRelocate, group, importance);
  }

  public ServiceConfig withFailback(boolean returns) {
    return new ServiceConfig(
        requested, home, returns, autoRebalance, maxRestart, maxRelocate, group, importance);
  }

  public ServiceConfig withAutoRebalance(boolean may) {
    return new ServiceConfig(
        requested, home, failback, may, maxRestart, maxRelocate, group, importance);
  }

  public ServiceConfig withoutGroup() {
    return new ServiceConfig(
        requested, home, failback, autoRebalance, maxRestart, maxRelocate, null, importance);
  }

  public ServiceConfig with(Importance other) {
    return new ServiceConfig(
        requested, home, failback, autoRebalance, maxRestart, maxRelocate, group, other);
  }

  // The generated methods use method handles, which are slow until C2 has compiled them.
  @Override
  public boolean equals(Object other) {
    return other
            instanceof
            ServiceConfig(
                var itsRequested,
                var itsHome,
                var itsFailback,
                var itsAutoRebalance,
                var itsMaxRestart,
                var itsMaxRelocate,
                var itsGroup,
                var itsImportance)
        && requested == itsRequested
        && Objects.equals(home, itsHome)
        && failback == itsFailback
        && autoRebalance == itsAutoRebalance
        && maxRestart == itsMaxRestart
        && maxRelocate == itsMaxRelocate
        && Objects.equals(group, itsGroup)
        && Objects.equals(importance, itsImportance);
  }

  @Override
  public int hashCode() {
    return Objects.hash(requested, home);
  }
}
