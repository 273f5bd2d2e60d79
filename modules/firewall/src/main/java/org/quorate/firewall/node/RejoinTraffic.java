package org.quorate.firewall.node;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;

/**
 * What a member allows while it cannot know the cluster's current addresses: at boot, and without
 * quorum. Corosync authenticates its packets, and the rest is outgoing.
 */
final class RejoinTraffic {
  private static final String PURPOSE = "rejoining the cluster";
  private static final AddressSet ANYONE =
      AddressSet.of(
          Stream.of("0.0.0.0/0", "::/0")
              .map(all -> AddressRange.parse(all).orElseThrow())
              .toList());

  /** The default ports of all eight links, since one may have been added. */
  private static final PortRange LINKS = new PortRange(5405, 5412);

  /** The QDevice, and the API from which a node fetches a newer {@code corosync.conf}. */
  private static final List<PortRange> SERVERS = List.of(PortRange.of(5403), PortRange.of(8006));

  private RejoinTraffic() {}

  /** Adds nothing for a standalone node, and nothing twice. */
  static List<RequiredTraffic> addedTo(List<RequiredTraffic> known) {
    List<Service> links =
        known.stream()
            .filter(traffic -> traffic.untracked() && traffic.purpose().startsWith("Corosync"))
            .map(RequiredTraffic::service)
            .filter(service -> !service.destinationPorts().isEmpty())
            .toList();
    if (links.isEmpty()) {
      return known;
    }
    Set<RequiredTraffic> all = new LinkedHashSet<>(known);
    for (Direction direction : List.of(Direction.IN, Direction.OUT)) {
      all.add(anyone(direction, Service.UDP, List.of(LINKS)));
      links.forEach(link -> all.add(anyone(direction, link.protocol(), link.destinationPorts())));
    }
    all.add(anyone(Direction.OUT, Service.TCP, SERVERS));
    return List.copyOf(all);
  }

  private static RequiredTraffic anyone(Direction direction, int protocol, List<PortRange> ports) {
    return new RequiredTraffic(
        PURPOSE,
        direction,
        ANYONE,
        new Service(protocol, List.of(), ports, OptionalInt.empty(), OptionalInt.empty()),
        false);
  }
}
