package org.quorate.firewall.nft;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.nft.ObjectName.Kind;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.Policy;

/**
 * The guests' filters, in the order of docs/reference/firewall-order.md. Hash maps lead from a
 * port's name to its chains, so the port need not exist, and the number of guests costs nothing.
 *
 * <p>The sender's chain runs in prerouting. The receiver's runs in postrouting, which sees each
 * copy of a flooded frame, and also what the host sends or routes.
 */
final class GuestChains {
  private static final String ICMPV6 = "meta protocol ip6 icmpv6 type ";

  // A frame's EtherType, and that behind its first VLAN tag.
  private static final String TYPE = "@ll,96,16 ";
  private static final String INNER_TYPE = "@ll,128,16 ";
  private static final String VLAN_TYPES = "{ 0x8100, 0x88a8 } ";

  /** The options that select a shared chain. */
  private record Options(
      boolean in, boolean otherProtocols, boolean dhcp, boolean ndp, boolean router) {}

  private final NodeRules node;
  private final TableBuilder builder;
  private final Verdicts verdicts;
  private final Matches matches;
  private final boolean marked;

  // The jumps to the shared chains that exist so far.
  private final Map<Options, String> allSteps = new HashMap<>();
  private final Map<Options, String> linkSteps = new HashMap<>();
  private final Map<Options, String> ipSteps = new HashMap<>();

  GuestChains(NodeRules node, BridgeTracking tracking, TableBuilder builder, Verdicts verdicts) {
    this.node = node;
    this.builder = builder;
    this.verdicts = verdicts;
    matches = new Matches(builder);
    marked = tracking == BridgeTracking.MARKED;
  }

  void build(TableBuilder inet) {
    node.guests().forEach(guest -> guest.rules().forEach(matches::expect));
    List<String> ports = new ArrayList<>();
    List<String> senders = new ArrayList<>();
    List<String> receivers = new ArrayList<>();
    List<String> macPorts = new ArrayList<>();
    List<String> macs = new ArrayList<>();
    for (GuestFilter guest : node.guests()) {
      for (GuestFilter.Port port : guest.ports()) {
        String name = '"' + port.device().port() + '"';
        ports.add(name);
        senders.add(name + " : " + builder.jump("out", chain(guest, port, Direction.OUT)));
        receivers.add(name + " : " + builder.jump("in", chain(guest, port, Direction.IN)));
        if (guest.macFilter()) {
          macPorts.add(name);
          macs.add(name + " . " + port.device().mac());
        }
      }
    }
    builder.add(Kind.SET, "ports", "type ifname", ports);
    builder.add(Kind.SET, "mac_ports", "type ifname", macPorts);
    builder.add(Kind.SET, "macs", "type ifname . ether_addr", macs);
    builder.add(Kind.MAP, "senders", "type ifname : verdict", senders);
    builder.add(Kind.MAP, "receivers", "type ifname : verdict", receivers);
    hooks();
    // What the host receives on the port itself has bypassed the bridge's hooks.
    inet.add(Kind.SET, "ports", "type ifname", ports);
    inet.hook("unbridged", "prerouting", Priority.BEFORE_TRACKING, List.of("iifname @ports drop"));
  }

  private void hooks() {
    List<String> macFilter =
        List.of(
            "iifname . ether saddr != @macs iifname @mac_ports drop",
            "meta protocol arp iifname @mac_ports iifname . arp saddr ether != @macs drop");
    // A port's chain returns only to a packet that meets it empty, at the moment of a commit.
    List<String> sender = List.of("iifname vmap @senders", "iifname @ports drop");
    builder.hook("mac_filter", "prerouting", Priority.BEFORE_TRACKING, macFilter);
    builder.hook(
        "from_guests", "prerouting", marked ? Priority.LAST : Priority.AFTER_TRACKING, sender);
    builder.hook(
        "to_guests", "postrouting", 0, List.of("oifname vmap @receivers", "oifname @ports drop"));
    // Frames to the reserved addresses of IEEE 802.1D skip prerouting, but their source is learned.
    List<String> reserved = new ArrayList<>(List.of("@ll,0,40 != 0x0180c20000 accept"));
    reserved.addAll(macFilter);

    builder.hook("link_local", "input", 0, reserved);
  }

  private List<String> chain(GuestFilter guest, GuestFilter.Port port, Direction direction) {
    boolean in = direction == Direction.IN;
    Policy policy = in ? guest.in() : guest.out();
    Options options =
        new Options(
            in,
            policy.action() == Action.ACCEPT,
            guest.dhcp(),
            guest.ndp(),
            guest.routerAdvertisements());
    List<String> rules = new ArrayList<>();
    if (in || port.sources().isEmpty()) {
      rules.add(
          allSteps.computeIfAbsent(
              options,
              _ ->
                  builder.jump(
                      "common",
                      Stream.concat(link(options).stream(), ip(options).stream()).toList())));
    } else {
      AddressSet sources = port.sources().get();
      rules.add(
          "meta protocol arp arp saddr ip != 0.0.0.0 "
              + matches.outside("arp saddr ip", sources, Family.IPV4)
              + "drop");
      rules.add(linkSteps.computeIfAbsent(options, _ -> builder.jump("common", link(options))));
      rules.addAll(ipFilter(sources));
      rules.add(ipSteps.computeIfAbsent(options, _ -> builder.jump("common", ip(options))));
    }
    String device = "net" + port.device().index();
    var place = new Verdicts.Place(guest.vmid().value(), port.device().port() + "-" + direction);
    for (FilterRule rule : guest.rules()) {
      if (rule.direction() == direction && rule.device().orElse(device).equals(device)) {
        rules.addAll(
            verdicts.rule(
                place,
                matches.of(rule.source(), rule.destination(), rule.services()),
                rule.action(),
                rule.log()));
      }
    }
    rules.addAll(verdicts.noise(policy));
    rules.addAll(verdicts.policy(place, policy));
    return rules;
  }

  /**
   * Steps 2 to 4. They read the frame's own header, because newer kernels report the protocol
   * behind a second tag or PPPoE as {@code meta protocol}.
   */
  private List<String> link(Options options) {
    List<String> other = new ArrayList<>();
    String tagged = TYPE + VLAN_TYPES + INNER_TYPE;
    other.add(tagged + "{ 0x0800, 0x86dd } meta protocol { ip, ip6 } return");
    other.add(tagged + "{ 0x0800, 0x86dd, 0x8100, 0x88a8 } drop");
    if (options.otherProtocols()) {
      other.add("accept");
    } else {
      // ARP, and RARP, by which QEMU announces a migrated guest.
      String accepted = options.in() ? "0x0806 accept" : "{ 0x0806, 0x8035 } accept";
      other.addAll(List.of(TYPE + accepted, tagged + accepted, "drop"));
    }
    List<String> rules = new ArrayList<>();
    rules.add(TYPE + "!= 0x0800 " + TYPE + "!= 0x86dd " + builder.jump("other_types", other));
    if (options.dhcp()) {
      rules.add(
          "meta protocol ip udp sport "
              + (options.in() ? "67 udp dport 68" : "68 udp dport 67")
              + " accept");
      rules.add(
          "meta protocol ip6 udp sport "
              + (options.in() ? "547 udp dport 546" : "546 udp dport 547")
              + " accept");
    }
    return rules;
  }

  /** Step 5. */
  private List<String> ipFilter(AddressSet sources) {
    String foreign =
        builder.add(
            Kind.CHAIN,
            "foreign_source",
            "",
            List.of(ICMPV6 + "{ 131, 133, 135, 143 } ip6 saddr :: return", "drop"));
    return List.of(
        "meta protocol ip " + matches.outside("ip saddr", sources, Family.IPV4) + "drop",
        "meta protocol ip6 "
            + matches.outside("ip6 saddr", sources, Family.IPV6)
            + "jump "
            + foreign,
        ICMPV6 + "136 " + dropOtherTargets(Intervals.of(sources, Family.IPV6)));
  }

  /** nftables 1.0.6 has no name for an advertisement's target, and so no set of its type. */
  private String dropOtherTargets(List<AddressRange> own) {
    Stream<String> ranges =
        own.stream()
            .map(range ->
                "0x"
                    + range.first().value().toString(16)
                    + (range.first().equals(range.last())
                        ? ""
                        : "-0x" + range.last().value().toString(16)));
    if (own.size() <= Matches.EXPANSION_MAX) {
      return ranges.map(range -> "@th,64,128 != " + range + " ").collect(Collectors.joining())
          + "drop";
    }
    return builder.jump(
        "targets",
        Stream.concat(ranges.map(range -> "@th,64,128 " + range + " return"), Stream.of("drop"))
            .toList());
  }

  /** Steps 6 to 10. Step 9 comes early, because steps 7 and 8 cannot drop its packets. */
  private List<String> ip(Options options) {
    List<String> rules = new ArrayList<>();
    if (!options.in()) {
      rules.add(ICMPV6 + "{ 134, 137 } " + (options.router() ? "accept" : "drop"));
    }
    rules.add((marked ? Marks.IS_ESTABLISHED : "ct state established,related ") + "accept");
    if (options.ndp()) {
      rules.add(ICMPV6 + "{ 130-136, 143 } accept");
    }
    if (node.host().filter(host -> host.tracking().allowInvalid()).isEmpty()) {
      rules.add((marked ? Marks.IS_INVALID : "ct state invalid ") + "drop");
    }
    if (options.in()) {
      rules.addAll(Matches.then(matches.from(node.blacklist()), "drop"));
      // Bridged packets are reassembled here, but the host's own fragments are not.
      rules.add("meta protocol ip ip frag-off & 0x1fff != 0 accept");
      rules.add("meta protocol ip6 frag frag-off != 0 accept");
    }
    return rules;
  }
}
