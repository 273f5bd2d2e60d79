package org.quorate.ha.takeover;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * The observed state of a node before an HA handover.
 *
 * @param version of Proxmox VE, {@code 8.4.1}; empty if the host does not report it
 * @param quorate this node is in a quorate cluster, and in sync with it
 * @param watchdog the host's watchdog multiplexer is available
 * @param locks local guests whose configuration is locked, with the lock's name
 * @param switchable nodes that a fence device can power off
 * @param foreign members whose HA is still Proxmox VE's, this node included
 * @param loneReturn a returning node may gain quorum from a quorum device's vote alone
 * @param tokenMs Corosync's token timeout
 */
public record HostFacts(
    NodeName self,
    Optional<String> version,
    boolean quorate,
    boolean watchdog,
    ManagerStatus status,
    Map<ServiceId, String> locks,
    Set<NodeName> switchable,
    List<NodeName> foreign,
    boolean loneReturn,
    long tokenMs) {
  public HostFacts {
    locks = Map.copyOf(locks);
    switchable = Set.copyOf(switchable);
    foreign = List.copyOf(foreign);
  }
}
