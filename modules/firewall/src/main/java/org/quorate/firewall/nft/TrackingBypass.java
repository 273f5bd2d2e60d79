package org.quorate.firewall.nft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.ProbeRules;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;

/**
 * Takes the cluster's connections past a nearly full connection table. Those that guests open, and
 * HA's probes, stay tracked, because the guests' filters need their state.
 */
final class TrackingBypass {
  static final TrackingBypass NONE = new TrackingBypass(NodeRules.NONE, AddressSet.EMPTY);

  /** Only the host's own requests of the last minute count. */
  private static final int UDP_REQUESTS_MAX = 65535;

  private record Flow(Direction opened, AddressSet peers, Service service) {}

  private final List<Flow> flows = new ArrayList<>();
  private final Optional<AddressSet> own;

  /**
   * @param own the host's addresses, by which a bridge tells its packets from routed ones
   */
  TrackingBypass(NodeRules node, AddressSet own) {
    this.own = Optional.of(own);
    List<AddressRange> nodes =
        node.required().stream()
            .filter(traffic -> traffic.purpose().equals(ClusterNeeds.NODES))
            .filter(traffic -> !traffic.untracked())
            .flatMap(traffic -> traffic.peers().included().stream())
            .distinct()
            .toList();
    for (RequiredTraffic traffic : node.required()) {
      Service service = traffic.service();
      if (traffic.untracked() || traffic.purpose().equals(ProbeRules.PURPOSE)) {
        continue;
      }
      if (traffic.direction() == Direction.OUT) {
        flows.add(new Flow(Direction.OUT, traffic.peers(), service));
      } else if (service.protocol() == Service.TCP) {
        flows.add(new Flow(Direction.IN, within(traffic.peers(), nodes), service));
      }
    }
  }

  private static AddressSet within(AddressSet peers, List<AddressRange> nodes) {
    return AddressSet.of(
        nodes.stream()
            .filter(node -> peers.included().stream().anyMatch(all -> all.contains(node.first())))
            .toList());
  }

  /** Matches the requests and replies that travel in this direction. */
  List<String> packets(Direction direction, Matches matches) {
    List<String> all = new ArrayList<>();
    for (Flow flow : flows) {
      boolean request = flow.opened() == direction;
      List<Service> service = List.of(request ? flow.service() : reply(flow.service()));
      Optional<AddressSet> peers = Optional.of(flow.peers());
      List<String> found =
          direction == Direction.IN
              ? matches.of(peers, own, service)
              : matches.of(own, peers, service);
      boolean tcpReply = !request && flow.service().protocol() == Service.TCP;
      all.addAll(tcpReply ? Matches.then(found, HostChains.NOT_OPENING) : found);
    }
    return all;
  }

  /** The host's rules that stand in for the missing state. TCP replies never need it. */
  List<String> hostRules(Direction direction, TableBuilder builder) {
    if (flows.isEmpty()) {
      return List.of();
    }
    List<String> rules = new ArrayList<>();
    rules.add(udp(direction, "ip", "ipv4_addr", builder));
    rules.add(udp(direction, "ip6", "ipv6_addr", builder));
    if (direction == Direction.IN) {
      rules.add("ct state untracked icmp type echo-reply accept");
      rules.add("ct state untracked icmpv6 type echo-reply accept");
      // Path MTU discovery: an error about an untracked connection is invalid.
      rules.add("icmp type 3 icmp code 4 accept");
      rules.add("icmpv6 type packet-too-big accept");
    }
    return rules;
  }

  /** Remembers each request, since a source port alone would open all UDP ports to a peer. */
  private static String udp(Direction direction, String header, String type, TableBuilder builder) {
    String set =
        builder.add(
            ObjectName.Kind.SET,
            "udp_requests_" + header,
            "type %s . inet_service . inet_service; size %s; flags dynamic,timeout; timeout 1m"
                .formatted(type, UDP_REQUESTS_MAX),
            List.of());
    return direction == Direction.IN
        ? header + " saddr . udp sport . udp dport @" + set + " accept"
        : "ct state untracked update @" + set + " { " + header + " daddr . udp dport . udp sport }";
  }

  /** The only required ICMP requests are echoes and neighbor solicitations. */
  static Service reply(Service service) {
    return new Service(
        service.protocol(),
        service.destinationPorts(),
        service.sourcePorts(),
        service.icmpType().stream()
            .map(type -> service.protocol() == Service.ICMP ? 0 : type + 1)
            .findFirst(),
        OptionalInt.empty());
  }
}
