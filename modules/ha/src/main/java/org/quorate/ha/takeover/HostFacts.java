package org.quorate.ha.takeover;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * What was seen of a node before its HA changes hands.
 *
 * @param version of Proxmox VE, {@code 8.4.1}; empty when the host does not tell
 * @param quorate this node is in a cluster that has quorum, and in step with it
 * @param watchdog the host's multiplexer is there
 * @param locks guests here whose configuration is locked, with the lock's name
 * @param switchable nodes that a fence device can switch off
 * @param foreign members whose HA is still Proxmox VE's, this node included
 * @param loneReturn a node that comes back may get quorum by a quorum device's vote alone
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
