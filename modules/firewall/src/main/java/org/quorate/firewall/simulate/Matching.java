package org.quorate.firewall.simulate;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.Service;

/** Compares a packet with the conditions of rules. */
final class Matching {
  private static final AddressSet MULTICAST =
      AddressSet.of(
          Stream.of("224.0.0.0/4", "ff00::/8")
              .map(text -> AddressRange.parse(text).orElseThrow())
              .toList());
  private static final Address BROADCAST = Address.parse("255.255.255.255").orElseThrow();

  private Matching() {}

  static Optional<FilterRule> firstRule(
      List<FilterRule> rules, Direction direction, String device, Packet packet) {
    return rules.stream()
        .filter(rule -> rule.direction() == direction)
        .filter(rule -> rule.device().map(name -> names(name, device)).orElse(true))
        .filter(rule -> rule.source().map(set -> contains(set, packet.source())).orElse(true))
        .filter(
            rule -> rule.destination().map(set -> contains(set, packet.destination())).orElse(true))
        .filter(rule ->
            rule.services().isEmpty()
                || rule.services().stream().anyMatch(service -> matches(service, packet)))
        .findFirst();
  }

  static boolean names(String pattern, String device) {
    return pattern.endsWith("+")
        ? device.startsWith(pattern.substring(0, pattern.length() - 1))
        : device.equals(pattern);
  }

  static boolean contains(AddressSet set, Address address) {
    Optional<BigInteger> included = smallest(set.included(), address);
    Optional<BigInteger> excluded = smallest(set.excluded(), address);
    return included.isPresent()
        && (excluded.isEmpty() || included.get().compareTo(excluded.get()) < 0);
  }

  private static Optional<BigInteger> smallest(List<AddressRange> ranges, Address address) {
    return ranges.stream()
        .filter(range -> range.contains(address))
        .map(AddressRange::size)
        .min(Comparator.naturalOrder());
  }

  static boolean matches(Service service, Packet packet) {
    int foreignIcmp = packet.family() == Family.IPV4 ? Service.ICMPV6 : Service.ICMP;
    if (service.protocol() != packet.protocol() || service.protocol() == foreignIcmp) {
      return false;
    }
    return switch (packet.header()) {
      case Packet.Ports ports ->
          allows(service.sourcePorts(), ports.source())
              && allows(service.destinationPorts(), ports.destination());
      case Packet.Icmp icmp ->
          service.icmpType().orElse(icmp.type()) == icmp.type()
              && service.icmpCode().orElse(icmp.code()) == icmp.code();
      case Packet.Opaque _ ->
          service.sourcePorts().isEmpty()
              && service.destinationPorts().isEmpty()
              && service.icmpType().isEmpty();
    };
  }

  private static boolean allows(List<PortRange> ranges, int port) {
    return ranges.isEmpty()
        || ranges.stream().anyMatch(range -> range.first() <= port && port <= range.last());
  }

  static boolean isMulticast(Address address) {
    return contains(MULTICAST, address);
  }

  static boolean isGroup(Address address) {
    return isMulticast(address) || address.equals(BROADCAST);
  }
}
