package org.quorate.firewall.simulate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.Service;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.tree.Tree;

/** Finds where a guest's firewall blocks the addressing that its configuration asks for. */
public final class GuestAddressing {
  /** No result depends on the address. */
  private static final String MAC = "02:00:00:00:00:01";

  private static final Address OWN_LINK = address("fe80::ff:fe00:1");
  private static final Address ROUTER = address("fe80::1");
  private static final int ROUTER_ADVERTISEMENT = 134;
  private static final int NEIGHBOR_SOLICITATION = 135;
  private static final int NEIGHBOR_ADVERTISEMENT = 136;
  private static final AddressRange LINK_LOCAL = AddressRange.parse("fe80::/10").orElseThrow();

  private final Tree tree;
  private final RuleResolver cluster;

  public GuestAddressing(Tree tree) throws IOException {
    this.tree = tree;
    cluster = new RuleResolver(read(FirewallPath.CLUSTER), AddressSet.EMPTY);
  }

  private FirewallFile read(FirewallPath path) throws IOException {
    return FirewallFile.parse(path, tree.read(path.path()).orElse(""));
  }

  private static Address address(String text) {
    return Address.parse(text).orElseThrow();
  }

  /**
   * A sentence with its remedy for each conflict. Disabled or invalid rules have none.
   *
   * @param filtered the numbers of the network devices with {@code firewall=1}
   */
  public List<Message> conflicts(
      GuestType type, VmId vmid, Map<String, String> options, Collection<Integer> filtered)
      throws IOException {
    String key = type == GuestType.VM ? "ipconfig" : "net";
    List<GuestInterface> devices =
        filtered.stream()
            .filter(index -> options.getOrDefault(key + index, "").matches("(.*,)?ip6?=.*"))
            .map(index -> new GuestInterface(index, "net" + index, MAC, List.of()))
            .toList();
    if (devices.isEmpty() || !cluster.enabled()) {
      return List.of();
    }
    List<Message> found = new ArrayList<>();
    Optional<GuestFilter> filter =
        cluster.guest(vmid, read(FirewallPath.guest(vmid)), devices).filter();
    for (GuestFilter.Port port : filter.map(GuestFilter::ports).orElse(List.of())) {
      String option = key + port.device().index();
      for (String setting : options.getOrDefault(option, "").split(",", -1)) {
        new Device(filter.orElseThrow(), port, type)
            .remedy(setting.strip())
            .ifPresent(remedy ->
                found.add(
                    Message.of(
                        "firewall.addressing",
                        "the firewall of {guest} blocks '{setting}' of {option}: {remedy}",
                        type.label(vmid),
                        setting.strip(),
                        option,
                        remedy)));
      }
    }
    return found;
  }

  private record Device(GuestFilter filter, GuestFilter.Port port, GuestType type) {
    Optional<Message> remedy(String setting) {
      boolean six = setting.startsWith("ip6=");
      String value = setting.substring(setting.indexOf('=') + 1);
      if (!(six || setting.startsWith("ip=")) || value.equals("manual")) {
        return Optional.empty();
      }
      if (value.equals("dhcp") && !(six ? passesDhcp6() : passesDhcp4())) {
        return Optional.of(Message.of("firewall.addressing.dhcp", "set its option dhcp to 1"));
      }
      if (six && !passesNdp(value.equals("auto"))) {
        return Optional.of(Message.of("firewall.addressing.ndp", "set its option ndp to 1"));
      }
      return port.sources()
          .filter(sources -> !admits(sources, value, six))
          .map(_ ->
              Message.of(
                  "firewall.addressing.ipfilter",
                  "add its address to the IP set 'ipfilter-net{index}'",
                  port.device().index()));
    }

    /** An address that is assigned later is not known, so any entry of its family counts. */
    private boolean admits(AddressSet sources, String value, boolean six) {
      Optional<Address> fixed = Address.parse(value.replaceFirst("/.*", ""));
      if (fixed.isPresent()) {
        return type == GuestType.CONTAINER || Matching.contains(sources, fixed.get());
      }
      return sources.included().stream()
          .filter(
              range -> !(LINK_LOCAL.contains(range.first()) && LINK_LOCAL.contains(range.last())))
          .anyMatch(range -> (range.family() == OWN_LINK.family()) == six);
    }

    /** The router must find the guest, and the guest the router. */
    private boolean passesNdp(boolean autoconfigured) {
      return (!autoconfigured
              || passes(Direction.IN, Packet.icmp(ROUTER, OWN_LINK, ROUTER_ADVERTISEMENT, 0)))
          && Stream.of(NEIGHBOR_SOLICITATION, NEIGHBOR_ADVERTISEMENT)
              .allMatch(kind ->
                  passes(Direction.IN, Packet.icmp(ROUTER, OWN_LINK, kind, 0))
                      && passes(Direction.OUT, Packet.icmp(OWN_LINK, ROUTER, kind, 0)));
    }

    private boolean passesDhcp4() {
      Address all = address("255.255.255.255");
      return passes(Direction.OUT, Packet.withPorts(address("0.0.0.0"), all, Service.UDP, 68, 67))
          && (passes(Direction.IN, Packet.withPorts(address("192.0.2.1"), all, Service.UDP, 67, 68))
              || namesPort(68));
    }

    private boolean passesDhcp6() {
      return passes(
              Direction.OUT,
              Packet.withPorts(OWN_LINK, address("ff02::1:2"), Service.UDP, 546, 547))
          && (passes(Direction.IN, Packet.withPorts(ROUTER, OWN_LINK, Service.UDP, 547, 546))
              || namesPort(546));
    }

    /** A rule may admit only the real server, whose address is not known. */
    private boolean namesPort(int client) {
      Packet answer =
          Packet.withPorts(ROUTER, OWN_LINK, Service.UDP, client == 68 ? 67 : 547, client);
      return filter.rules().stream()
          .filter(rule -> rule.direction() == Direction.IN && rule.action() == Action.ACCEPT)
          .filter(rule ->
              rule.device().stream()
                  .allMatch(name -> Matching.names(name, "net" + port.device().index())))
          .flatMap(rule -> rule.services().stream())
          .anyMatch(service -> Matching.matches(service, answer));
    }

    private boolean passes(Direction direction, Packet packet) {
      return new GuestSteps(filter, port, AddressSet.EMPTY, false, direction, Frame.of(packet))
              .ethernet()
              .action()
          == Action.ACCEPT;
    }
  }
}
