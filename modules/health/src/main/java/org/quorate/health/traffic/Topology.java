package org.quorate.health.traffic;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.required.Need;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Direction;

/**
 * Where the nodes are.
 *
 * @param corosync of both copies of {@code corosync.conf}
 * @param interfaces this host's addresses with their prefix lengths
 * @param published the addresses that the nodes have announced
 */
record Topology(Reading corosync, List<String> interfaces, List<String> published) {
  List<String> nodes() {
    return Stream.of(corosync.hosts(), published, interfaces)
        .flatMap(List::stream)
        .map(host -> host.split("/", 2)[0])
        .distinct()
        .toList();
  }

  List<AddressRange> peers(Need need, KnownTraffic known) {
    return switch (need.peer()) {
      case Need.NODES -> current(nodes(), known);
      case Need.LINK_NETWORKS -> {
        List<AddressRange> links = current(corosync.hosts(), known);
        yield current(interfaces, known).stream()
            .filter(network -> links.stream().anyMatch(link -> network.contains(link.first())))
            .toList();
      }
      // Corosync resolves a name once, and keeps that address in both directions.
      default -> known.addresses(need.peer(), need.untracked() ? Direction.OUT : need.direction());
    };
  }

  private static List<AddressRange> current(List<String> hosts, KnownTraffic known) {
    return hosts.stream().flatMap(host -> known.addresses(host, Direction.IN).stream()).toList();
  }
}
