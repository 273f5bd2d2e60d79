package org.quorate.api.daemon;

import org.quorate.firewall.required.RequiredTrafficSource;
import org.quorate.health.traffic.ClusterTraffic;
import org.quorate.health.traffic.TrafficHost;

/** The traffic that no firewall rule may block. */
final class RequiredTrafficWiring {
  private RequiredTrafficWiring() {}

  static RequiredTrafficSource source(NodeContext node) {
    return new ClusterTraffic(
        node.tree().withOwnQueue(),
        node.cluster(),
        node.settings().state().resolve("firewall-traffic.json"),
        TrafficHost.local(node.clock()));
  }
}
