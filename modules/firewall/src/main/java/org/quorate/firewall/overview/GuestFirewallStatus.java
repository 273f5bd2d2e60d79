package org.quorate.firewall.overview;

import java.util.List;
import org.quorate.firewall.node.FirewallStatus;
import org.quorate.model.NodeName;

/**
 * The three switches of a guest's firewall, and their effect.
 *
 * @param state that of its node
 * @param filtered whether its rules are in the kernel
 * @param bypassed whether a device with {@code firewall=1} runs without them; the problems name it
 */
public record GuestFirewallStatus(
    NodeName node,
    FirewallStatus.State state,
    boolean clusterEnable,
    boolean enable,
    boolean filtered,
    boolean bypassed,
    List<FirewallDevice> devices,
    List<FirewallFinding> problems) {
  /** A network device, such as {@code net0}, and its switch. */
  public record FirewallDevice(String name, boolean firewall) {}
}
