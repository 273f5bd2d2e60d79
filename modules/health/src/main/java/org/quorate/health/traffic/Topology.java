package org.quorate.health.traffic;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.firewall.required.Need;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Direction;
import org.quorate.model.io.ServerPorts;

/**
 * Where the nodes are.
 *
 * @param corosync of both copies of {@code corosync.conf}
 * @param interfaces this host's addresses with their prefix lengths
 * @param published the addresses that the nodes have announced
 */
record Topology(Reading corosync, List<String> interfaces, List<String> published) {
  /** The purposes of the connections to servers; the others have both ends already. */
  private static final Pattern SERVED = Pattern.compile("storage .*|QDevice.*|fence devices|DNS");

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

  /**
   * A node may be the server of a storage, the QDevice, a fence device or a resolver, and then has
   * the other end of these connections. All nodes get it, since such an address may move.
   */
  List<Need> otherEnds(Collection<Need> needs, KnownTraffic known) {
    List<AddressRange> nodes = current(nodes(), known);
    if (corosync.hosts().isEmpty()) {
      return List.of();
    }
    return needs.stream()
        .filter(need -> SERVED.matcher(need.purpose()).matches())
        .filter(need ->
            need.peer().equals(ServerPorts.ANY_HOST)
                ? need.purpose().startsWith("storage ")
                : known.addresses(need.peer(), Direction.OUT).stream()
                    .anyMatch(
                        server -> nodes.stream().anyMatch(own -> server.contains(own.first()))))
        .map(Need::otherEnd)
        .toList();
  }

  private static List<AddressRange> current(List<String> hosts, KnownTraffic known) {
    return hosts.stream().flatMap(host -> known.addresses(host, Direction.IN).stream()).toList();
  }
}
