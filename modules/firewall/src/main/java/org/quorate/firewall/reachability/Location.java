package org.quorate.firewall.reachability;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.lockout.HostAddress;
import org.quorate.firewall.overview.FirewallOverview;
import org.quorate.firewall.overview.GuestDevice;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.simulate.PacketEnd;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.tree.StoredGuest;

/**
 * An endpoint as it was found in the cluster.
 *
 * @param node the one that filters its traffic
 * @param file its own rules
 * @param addresses the known ones, the preferred first
 * @param filter its filter, given the interface that a host uses
 */
record Location(
    String label,
    Optional<NodeName> node,
    Optional<FirewallPath> file,
    List<HostAddress> addresses,
    Function<String, PacketEnd> filter) {
  static Location of(EndpointName name, FirewallOverview cluster) throws IOException {
    return switch (name) {
      case EndpointName.Outside _ ->
          new Location(
              "outside", Optional.empty(), Optional.empty(), List.of(), _ -> PacketEnd.OUTSIDE);
      case EndpointName.Host host -> ofHost(host.node(), cluster);
      case EndpointName.Guest guest -> ofGuest(guest, cluster);
    };
  }

  private static Location ofHost(NodeName node, FirewallOverview cluster) throws IOException {
    if (!node.equals(cluster.self()) && !cluster.nodes().all().contains(node)) {
      throw Refused.missing(
          Message.of("firewall.simulate.no-node", "node '{node}' does not exist", node));
    }
    NodeRules rules = cluster.firewall().hostRulesOf(node, Map.of());
    return new Location(
        "host/" + node,
        Optional.of(node),
        Optional.of(FirewallPath.host(node)),
        cluster.nodes().addresses(node),
        device -> new PacketEnd.Host(rules, device));
  }

  private static Location ofGuest(EndpointName.Guest name, FirewallOverview cluster)
      throws IOException {
    StoredGuest guest = cluster.store().guest(name.type(), name.vmid());
    GuestDevice device =
        GuestDevice.of(guest.config()).stream()
            .filter(one -> name.device().map(one.name()::equals).orElse(true))
            .findFirst()
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "firewall.simulate.no-device",
                        "{guest} has no network device {device}",
                        name.type().label(name.vmid()),
                        name.device().orElse("net0"))));
    NodeRules rules = cluster.firewall().rulesOf(guest.id(), Map.of());
    // Not the resolved IP filter: it may contain aliases of the cluster, which not every caller may
    // read.
    Stream<Address> permitted =
        cluster
            .store()
            .read(FirewallPath.guest(guest.id()))
            .ipSet("ipfilter-" + device.name())
            .stream()
            .flatMap(set -> set.entries().stream())
            .filter(entry -> !entry.nomatch())
            .flatMap(entry -> AddressRange.parse(entry.cidr()).stream())
            .map(AddressRange::first);
    return new Location(
        name.type().serviceType() + guest.id() + "/" + device.name(),
        Optional.of(guest.node()),
        Optional.of(FirewallPath.guest(guest.id())),
        Stream.concat(device.addresses().stream(), permitted)
            .map(address -> new HostAddress(device.name(), address, address.family().bits()))
            .toList(),
        _ -> new PacketEnd.Guest(rules, guest.id(), device.index()));
  }

  /** Its address in the peer's network, or else its preferred one. */
  Optional<Address> address(Family family, Optional<Address> peer) {
    return Stream.concat(
            addresses.stream().filter(own -> peer.filter(own::reaches).isPresent()),
            addresses.stream())
        .map(HostAddress::address)
        .filter(address -> address.family() == family)
        .findFirst();
  }

  boolean hasOnlyIpv6() {
    return !addresses.isEmpty() && address(Family.IPV4, Optional.empty()).isEmpty();
  }

  /** The interface that leads to the peer; empty text if none is known. */
  String device(Address own, Address peer) {
    return Stream.concat(Stream.of(own), address(peer.family(), Optional.of(peer)).stream())
        .flatMap(address -> HostAddress.arrivals(addresses, peer, address).stream())
        .findFirst()
        .orElse("");
  }
}
