package org.quorate.firewall.required;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.Origin;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;

/** Lets HA's probes through the guests' own filters, which would make healthy guests look dead. */
public final class ProbeRules {
  /** The purpose of the probes' required traffic. */
  public static final String PURPOSE = "HA probes";

  /** No line of a firewall file stands for the rule. */
  private static final Origin ORIGIN = new Origin("ha/quorate-probes.cfg", 0, PURPOSE);

  private ProbeRules() {}

  /**
   * Gives each guest a first rule that accepts TCP from the nodes to the probed addresses and
   * ports. Which guest has an address is unknown, and may change. Without probes, the list is
   * unchanged.
   */
  public static List<GuestFilter> addedTo(
      List<GuestFilter> guests, List<RequiredTraffic> required) {
    List<PortRange> ports =
        having(required, PURPOSE)
            .flatMap(probe -> probe.service().destinationPorts().stream())
            .toList();
    if (ports.isEmpty()) {
      return List.copyOf(guests);
    }
    FilterRule rule =
        new FilterRule(
            Direction.IN,
            Action.ACCEPT,
            Optional.empty(),
            peers(required, ClusterNeeds.NODES),
            peers(required, PURPOSE),
            List.of(Need.ports(Service.TCP, List.of(), TrafficTable.merged(ports))),
            LogLevel.NOLOG,
            ORIGIN);
    return guests.stream()
        .map(guest ->
            new GuestFilter(
                guest.vmid(),
                guest.ports(),
                Stream.concat(Stream.of(rule), guest.rules().stream()).toList(),
                guest.in(),
                guest.out(),
                guest.macFilter(),
                guest.ndp(),
                guest.dhcp(),
                guest.routerAdvertisements()))
        .toList();
  }

  private static Optional<AddressSet> peers(List<RequiredTraffic> required, String purpose) {
    return Optional.of(
        AddressSet.of(
            having(required, purpose)
                .flatMap(traffic -> traffic.peers().included().stream())
                .distinct()
                .toList()));
  }

  private static Stream<RequiredTraffic> having(List<RequiredTraffic> required, String purpose) {
    return required.stream()
        .filter(traffic ->
            traffic.purpose().equals(purpose) && traffic.service().protocol() == Service.TCP);
  }
}
