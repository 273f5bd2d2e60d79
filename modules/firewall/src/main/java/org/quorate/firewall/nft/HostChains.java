package org.quorate.firewall.nft;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.HostFilter;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.Policy;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;
import org.quorate.model.Quoted;

/** The host's filter, in the order of docs/reference/firewall-order.md. */
final class HostChains {
  private static final Pattern DEVICE = Pattern.compile("[\\w.:@-]{1,15}|[\\w.:@-]{0,14}\\+");
  private static final Service MANAGEMENT =
      service(
          Service.TCP,
          PortRange.of(22),
          PortRange.of(3128),
          new PortRange(5900, 5999),
          PortRange.of(8006),
          new PortRange(60000, 60050));
  private static final Service COROSYNC = service(Service.UDP, new PortRange(5405, 5412));
  private static final String SYN = "tcp flags & (fin|syn|rst|ack) == syn ";
  static final String NOT_OPENING = "tcp flags & (syn|ack) != syn ";
  private static final List<String> ILLEGAL_FLAGS =
      List.of(
          "tcp flags & (fin|syn|rst|psh|ack|urg) == fin|psh|urg ",
          "tcp flags & (fin|syn|rst|psh|ack|urg) == 0 ",
          "tcp flags & (syn|rst) == syn|rst ",
          "tcp flags & (fin|syn) == fin|syn ",
          SYN + "tcp sport 0 ");

  /** Bounds the kernel's memory; further sources are not limited. */
  private static final int SYN_SOURCES_MAX = 65535;

  private final NodeRules node;
  private final HostFilter host;
  private final TableBuilder builder;
  private final Matches matches;
  private final Verdicts verdicts;

  HostChains(NodeRules node, HostFilter host, TableBuilder builder, Verdicts verdicts) {
    this.node = node;
    this.host = host;
    this.builder = builder;
    this.verdicts = verdicts;
    matches = new Matches(builder);
  }

  void build(TrackingBypass bypass) {
    host.rules().forEach(matches::expect);
    builder.hook("host_in", "input", 0, local(Direction.IN, host.in(), bypass));
    builder.hook("host_out", "output", 0, local(Direction.OUT, host.out(), bypass));
    host.forward().ifPresent(policy -> builder.hook("host_forward", "forward", 0, routed(policy)));
  }

  private List<String> local(Direction direction, Policy policy, TrackingBypass bypass) {
    boolean in = direction == Direction.IN;
    List<String> rules = new ArrayList<>();
    rules.add(in ? "iifname \"lo\" accept" : "oifname \"lo\" accept");
    // Most packets end here. No step before it could drop them, so it can come early.
    rules.add("ct state established,related accept");
    rules.addAll(bypass.hostRules(direction, builder));
    rules.addAll(Matches.then(required(direction), "accept"));
    rules.addAll(invalid());
    if (in) {
      rules.addAll(Matches.then(matches.from(node.blacklist()), "drop"));
      rules.addAll(protections());
    }
    rules.add("ip protocol 2 accept");
    if (host.ndp()) {
      rules.add("meta nfproto ipv6 icmpv6 type { 130-136, 143 } accept");
    }
    rules.addAll(configured(direction));
    if (in) {
      rules.addAll(Matches.then(matches.from(host.management(), MANAGEMENT), "accept"));
      rules.addAll(Matches.then(matches.from(host.localNetwork(), COROSYNC), "accept"));
      rules.addAll(
          Matches.then(
              matches.from(host.localNetwork(), service(Service.UDP)),
              "fib daddr type multicast accept"));
    } else {
      rules.addAll(Matches.then(matches.to(host.localNetwork(), MANAGEMENT, COROSYNC), "accept"));
    }
    rules.add("meta nfproto ipv4 icmp type { 3, 4, 11 } accept");
    rules.addAll(verdicts.noise(policy));
    rules.addAll(verdicts.policy(place(direction), policy));
    return rules;
  }

  private List<String> routed(Policy policy) {
    List<String> rules = new ArrayList<>();
    rules.add(Marks.IS_BRIDGED + "accept");
    rules.add("ct state established,related accept");
    rules.addAll(Matches.then(betweenPeers(), "accept"));
    rules.addAll(invalid());
    rules.addAll(Matches.then(matches.from(node.blacklist()), "drop"));
    rules.addAll(configured(Direction.FORWARD));
    rules.addAll(verdicts.policy(place(Direction.FORWARD), policy));
    return rules;
  }

  private List<String> invalid() {
    return host.tracking().allowInvalid() ? List.of() : List.of("ct state invalid drop");
  }

  /** Replies need no state, because a connection may be older than connection tracking. */
  private List<String> required(Direction direction) {
    Set<String> all = new LinkedHashSet<>();
    for (RequiredTraffic traffic : node.required()) {
      Service service = traffic.service();
      if (traffic.direction() == direction) {
        all.addAll(withPeers(direction, traffic.peers(), service));
      } else if (service.protocol() == Service.TCP) {
        all.addAll(
            Matches.then(
                withPeers(direction, traffic.peers(), TrackingBypass.reply(service)), NOT_OPENING));
      }
      if (traffic.peers().included().stream().anyMatch(range -> range.family() == Family.IPV6)) {
        all.add("meta nfproto ipv6 icmpv6 type { 130, 131, 132, 135, 136, 143 } ");
      }
    }
    return List.copyOf(all);
  }

  /** In a routed mesh, a node forwards its peers' traffic, and may see only one direction of it. */
  private List<String> betweenPeers() {
    Set<String> all = new LinkedHashSet<>();
    for (RequiredTraffic in : node.required()) {
      for (RequiredTraffic out : node.required()) {
        if (in.direction() == Direction.IN
            && out.direction() == Direction.OUT
            && in.purpose().equals(out.purpose())
            && in.service().equals(out.service())) {
          Optional<AddressSet> clients = Optional.of(in.peers());
          Optional<AddressSet> servers = Optional.of(out.peers());
          all.addAll(matches.of(clients, servers, List.of(in.service())));
          if (in.service().protocol() == Service.TCP) {
            all.addAll(
                Matches.then(
                    matches.of(servers, clients, List.of(TrackingBypass.reply(in.service()))),
                    NOT_OPENING));
          }
        }
      }
    }
    return List.copyOf(all);
  }

  private List<String> withPeers(Direction direction, AddressSet peers, Service service) {
    return direction == Direction.IN ? matches.from(peers, service) : matches.to(peers, service);
  }

  private List<String> protections() {
    List<String> rules = new ArrayList<>();
    // The kernel counts 0.0.0.0, the source of a DHCP request, as a broadcast address.
    List<String> smurfs =
        List.of(
            "ip saddr != 0.0.0.0 fib saddr type { broadcast, multicast } ", "ip6 saddr ff00::/8 ");
    host.protections()
        .smurfs()
        .ifPresent(level ->
            rules.addAll(
                verdicts.rule(new Verdicts.Place(0, "host-smurfs"), smurfs, Action.DROP, level)));
    host.protections()
        .tcpFlags()
        .ifPresent(level ->
            rules.addAll(
                verdicts.rule(
                    new Verdicts.Place(0, "host-tcpflags"), ILLEGAL_FLAGS, Action.DROP, level)));
    host.protections()
        .synFlood()
        .map(Verdicts::rate)
        .ifPresent(rate -> {
          rules.add(synLimit("ip", "ipv4_addr", rate));
          rules.add(synLimit("ip6", "ipv6_addr", rate));
        });
    return rules;
  }

  private String synLimit(String header, String type, String rate) {
    // An element keeps its limit, so another rate needs another set.
    String set =
        builder.add(
            ObjectName.Kind.SET,
            builder.name("syn_sources", List.of(type, rate)),
            "type " + type + "; size " + SYN_SOURCES_MAX + "; flags dynamic,timeout; timeout 1m",
            List.of());
    return SYN + "update @" + set + " { " + header + " saddr limit rate over " + rate + " } drop";
  }

  private List<String> configured(Direction direction) {
    List<String> rules = new ArrayList<>();
    for (FilterRule rule : host.rules()) {
      if (rule.direction() == direction) {
        List<String> all = matches.of(rule.source(), rule.destination(), rule.services());
        rules.addAll(
            verdicts.rule(
                place(direction), Matches.then(all, device(rule)), rule.action(), rule.log()));
      }
    }
    return rules;
  }

  private static String device(FilterRule rule) {
    String name = rule.device().orElse("+");
    if (!DEVICE.matcher(name).matches()) {
      throw new IllegalArgumentException("not an interface name: " + Quoted.of(name));
    }
    String field = rule.direction() == Direction.OUT ? "oifname" : "iifname";
    return name.equals("+") ? "" : field + " \"" + name.replace('+', '*') + "\" ";
  }

  private static Verdicts.Place place(Direction direction) {
    return new Verdicts.Place(0, "host-" + direction);
  }

  private static Service service(int protocol, PortRange... ports) {
    return new Service(
        protocol, List.of(), List.of(ports), OptionalInt.empty(), OptionalInt.empty());
  }
}
