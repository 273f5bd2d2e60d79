package org.quorate.firewall.required;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.model.io.ServerPorts;

/** Resolves needs and merges them into few entries, since each packet of the host passes them. */
public final class TrafficTable {
  private static final List<AddressRange> ANYONE =
      Stream.of("0.0.0.0/0", "::/0").map(all -> AddressRange.parse(all).orElseThrow()).toList();
  private static final Comparator<AddressRange> ORDER =
      Comparator.comparing(AddressRange::family)
          .thenComparing(range -> range.first().value())
          .thenComparing(range -> range.last().value(), Comparator.reverseOrder());

  private TrafficTable() {}

  /**
   * The entries, in the order of the needs. A name without an address gets nothing, except that an
   * untracked need, whose packets Corosync's key authenticates, is then open to anyone.
   *
   * @param addresses of a need's peer
   */
  public static List<RequiredTraffic> of(
      Collection<Need> needs, Function<Need, List<AddressRange>> addresses) {
    Map<Need, List<PortRange>> portsByPeer = new LinkedHashMap<>();
    for (Need need : needs) {
      portsByPeer
          .computeIfAbsent(with(need, need.peer(), List.of()), _ -> new ArrayList<>())
          .addAll(need.service().destinationPorts());
    }
    Map<Need, Set<AddressRange>> peersByPorts = new LinkedHashMap<>();
    portsByPeer.forEach((need, ports) ->
        peersByPorts
            .computeIfAbsent(with(need, "", merged(ports)), _ -> new TreeSet<>(ORDER))
            .addAll(peers(need, addresses)));
    List<RequiredTraffic> traffic = new ArrayList<>();
    peersByPorts.forEach((need, peers) -> {
      if (!peers.isEmpty()) {
        traffic.add(
            new RequiredTraffic(
                need.purpose(),
                need.direction(),
                AddressSet.of(outermost(peers)),
                need.service(),
                need.untracked()));
      }
    });
    return List.copyOf(traffic);
  }

  private static List<AddressRange> peers(Need need, Function<Need, List<AddressRange>> addresses) {
    List<AddressRange> found =
        need.peer().equals(ServerPorts.ANY_HOST) ? ANYONE : addresses.apply(need);
    if (found.isEmpty() && need.untracked() && !need.peer().equals(Need.LINK_NETWORKS)) {
      return ANYONE;
    }
    return found.stream()
        .filter(range ->
            need.service().protocol()
                != (range.family() == Family.IPV4 ? Service.ICMPV6 : Service.ICMP))
        .toList();
  }

  private static List<AddressRange> outermost(Set<AddressRange> sorted) {
    List<AddressRange> ranges = new ArrayList<>();
    for (AddressRange range : sorted) {
      if (ranges.isEmpty() || !ranges.getLast().contains(range.last())) {
        ranges.add(range);
      }
    }
    return ranges;
  }

  static List<PortRange> merged(List<PortRange> ports) {
    List<PortRange> merged = new ArrayList<>();
    for (PortRange range :
        ports.stream().sorted(Comparator.comparingInt(PortRange::first)).toList()) {
      if (merged.isEmpty() || range.first() > merged.getLast().last() + 1) {
        merged.add(range);
      } else {
        PortRange last = merged.removeLast();
        merged.add(new PortRange(last.first(), Math.max(last.last(), range.last())));
      }
    }
    return merged;
  }

  private static Need with(Need need, String peer, List<PortRange> ports) {
    Service service = need.service();
    return new Need(
        need.purpose(),
        need.direction(),
        peer,
        new Service(
            service.protocol(),
            service.sourcePorts(),
            ports,
            service.icmpType(),
            service.icmpCode()),
        need.untracked());
  }
}
