package org.quorate.firewall.overview;

import java.util.List;

/** The firewall of all nodes. */
public record ClusterFirewallStatus(
    boolean enable, boolean awaitsEnforcement, List<NodeFirewallStatus> nodes) {}
