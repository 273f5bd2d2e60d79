package org.quorate.firewall.overview;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.node.LocalNetwork;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.Service;
import org.quorate.model.NodeName;

/**
 * The networks and the traffic that a node's firewall treats specially. An excluded address begins
 * with {@code !}.
 *
 * @param localNetwork the detected one, unless {@code cluster.fw} defines the alias
 */
public record FirewallNetworks(
    NodeName node,
    List<String> detected,
    List<String> localNetwork,
    List<String> management,
    List<FirewallExemption> required) {
  /**
   * Traffic that passes whatever the rules say.
   *
   * @param service such as {@code tcp 22,60000:60100}
   */
  public record FirewallExemption(
      String purpose, Direction direction, List<String> peers, String service) {}

  public static FirewallNetworks of(LocalNetwork network) {
    return new FirewallNetworks(
        network.node(),
        texts(network.detected()),
        texts(network.effective()),
        texts(network.management()),
        network.required().stream()
            .map(traffic ->
                new FirewallExemption(
                    traffic.purpose(),
                    traffic.direction(),
                    texts(traffic.peers()),
                    text(traffic.service())))
            .toList());
  }

  private static List<String> texts(AddressSet set) {
    return Stream.concat(
            set.included().stream().map(AddressRange::toString),
            set.excluded().stream().map(range -> "!" + range))
        .distinct()
        .toList();
  }

  private static String text(Service service) {
    String protocol =
        switch (service.protocol()) {
          case Service.TCP -> "tcp";
          case Service.UDP -> "udp";
          case Service.ICMP -> "icmp";
          case Service.ICMPV6 -> "icmpv6";
          default -> "protocol " + service.protocol();
        };
    return protocol
        + ports(" ", service.destinationPorts())
        + ports(" sport ", service.sourcePorts())
        + (service.icmpType().isPresent() ? " type " + service.icmpType().getAsInt() : "");
  }

  private static String ports(String prefix, List<PortRange> ranges) {
    return ranges.isEmpty()
        ? ""
        : ranges.stream()
            .map(range -> range.first() + (range.first() == range.last() ? "" : ":" + range.last()))
            .collect(Collectors.joining(",", prefix, ""));
  }
}
