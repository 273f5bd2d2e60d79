package org.quorate.firewall.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.firewall.config.FileKind;
import org.quorate.firewall.config.Macro;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.Service;

/** Generates valid firewall files. */
record FileGenerator(Dice dice) {
  /** The only port that is exempt from connection tracking. */
  static final int COROSYNC_PORT = 5406;

  private static final String ACTIONS = "ACCEPT ACCEPT DROP REJECT";
  private static final String LEVELS = "nolog emerg warning info debug";

  NodeFiles first() {
    return new NodeFiles(
        cluster(),
        host(),
        new TreeMap<>(Map.of(100, guest(), 101, guest())),
        filtered(),
        required(),
        AddressSet.of(List.of(Network.subnet(family(), 0))));
  }

  /** Replaces all inputs, or only some of them as an administrator would. */
  NodeFiles after(NodeFiles old) {
    if (dice.percent(40)) {
      return first();
    }
    int part = dice.below(4);
    Map<Integer, String> guests = new TreeMap<>(old.guests());
    if (part >= 2) {
      guests.put(dice.number(100, 101), guest());
    }
    return new NodeFiles(
        part == 0 ? cluster() : old.cluster(),
        part == 1 ? host() : old.host(),
        guests,
        dice.percent(30) ? filtered() : old.filtered(),
        dice.percent(20) ? required() : old.required(),
        old.localNetwork());
  }

  private List<Station> filtered() {
    return Stream.of(Station.VM, Station.VM_SECOND, Station.CONTAINER)
        .filter(_ -> dice.percent(90))
        .toList();
  }

  private String cluster() {
    return enable(98)
        + options("policy_in policy_out", "ACCEPT DROP REJECT")
        + options("policy_forward", "ACCEPT DROP")
        + options("ebtables", "0 1 1")
        + options("log_ratelimit", "enable=0 enable=1,burst=1,rate=1/day enable=1,rate=10/second")
        + aliases()
        + maybe(30, "local_network " + network(family()) + "\n")
        + set("one")
        + set("two")
        + maybe(50, set("management"))
        + maybe(30, set("blacklist"))
        + "[RULES]\n"
        + rules(FileKind.CLUSTER)
        + group("web")
        + group("mail");
  }

  private String host() {
    return enable(92)
        + options(
            "ndp nosmurfs tcpflags nftables nf_conntrack_allow_invalid protection_synflood"
                + " log_nf_conntrack",
            "0 1 1")
        + options(
            "log_level_in log_level_out log_level_forward smurf_log_level tcp_flags_log_level",
            LEVELS)
        + options("protection_synflood_rate protection_synflood_burst", "2000 5000")
        + options("nf_conntrack_tcp_timeout_established", "7875 86400")
        + options("nf_conntrack_tcp_timeout_syn_recv", "30 60")
        + maybe(15, "nf_conntrack_helpers: ftp\n")
        + "[RULES]\n"
        + rules(FileKind.HOST);
  }

  private String guest() {
    return enable(92)
        + options("policy_in policy_out", ACTIONS)
        + options("macfilter ndp dhcp radv", "0 1")
        + options("ipfilter", "0 0 0 1")
        + options("log_level_in log_level_out", LEVELS)
        + aliases()
        + set("one")
        + maybe(20, set("ipfilter-net0"))
        + maybe(20, set("ipfilter-net1"))
        + "[RULES]\n"
        + rules(FileKind.GUEST);
  }

  private String enable(int percent) {
    return "[OPTIONS]\nenable: " + (dice.percent(percent) ? 1 : 0) + "\n";
  }

  private String options(String names, String values) {
    return Stream.of(names.split(" "))
        .map(name -> maybe(75, name + ": " + dice.word(values) + "\n"))
        .collect(Collectors.joining());
  }

  private String aliases() {
    return "[ALIASES]\nipv4 %s\nipv6 %s # a comment\n"
        .formatted(network(Family.IPV4), network(Family.IPV6));
  }

  private String set(String name) {
    return "[IPSET "
        + name
        + "]\n"
        + maybe(
            95,
            dice
                .some(8, () -> dice.percent(10) ? dice.word("ipv4 dc/ipv6") : network(family()))
                .stream()
                .map(entry -> maybe(30, "!") + entry + "\n")
                .collect(Collectors.joining()));
  }

  private String group(String name) {
    return "[group "
        + name
        + "]\n"
        + maybe(95, String.join("\n", dice.some(4, () -> rule(FileKind.CLUSTER))) + "\n");
  }

  private String rules(FileKind kind) {
    String devices =
        kind == FileKind.GUEST ? "net0 net1 net10" : "vmbr0 vmbr0.20 vmbr eno1 eno2 vmbr+ eno+";
    return String.join(
        "",
        dice.some(
            10,
            () ->
                maybe(5, "|")
                    + (dice.percent(12) ? "GROUP " + dice.word("web mail") : rule(kind))
                    + maybe(20, " -i " + dice.word(devices))
                    + "\n"));
  }

  private String rule(FileKind kind) {
    Family family = family();
    String direction = dice.word(kind == FileKind.GUEST ? "IN OUT" : "IN IN OUT OUT FORWARD");
    String action = dice.word(ACTIONS);
    return direction
        + " "
        + (dice.percent(25)
            ? macro(family) + "(" + action + ")"
            : action + maybe(88, service(family)))
        + maybe(45, " -source " + addresses(kind, family))
        + maybe(35, " -dest " + addresses(kind, family))
        + maybe(25, " -log " + dice.word(LEVELS));
  }

  private String macro(Family family) {
    int foreign = family == Family.IPV4 ? Service.ICMPV6 : Service.ICMP;
    return dice.of(
            Macro.all().stream()
                .filter(macro ->
                    macro.services().stream().anyMatch(service -> service.protocol() != foreign))
                .toList())
        .name();
  }

  private String service(Family family) {
    if (dice.percent(70)) {
      return " -p "
          + dice.word("tcp tcp 6 udp udp sctp")
          + maybe(80, " -dport " + ports())
          + maybe(25, " -sport " + ports());
    }
    if (dice.percent(35)) {
      return " -p " + dice.word("gre esp igmp 89");
    }
    return family == Family.IPV4
        ? " -p icmp"
            + maybe(
                70,
                " -icmp-type "
                    + dice.word(
                        "echo-request echo-reply port-unreachable destination-unreachable any"))
        : " -p ipv6-icmp"
            + maybe(
                70,
                " -icmp-type "
                    + dice.word(
                        "echo-request port-unreachable router-advertisement"
                            + " neighbor-solicitation"));
  }

  private String ports() {
    return String.join(
        ",",
        dice.some(
            3,
            () -> {
              int first = dice.number(1, 22, 53, 67, 80, 81, 137, 445, 5405, 5950, 8006, 65435);
              return dice.percent(10)
                  ? dice.word("ssh https domain")
                  : first + maybe(40, ":" + (first + dice.number(1, 2, 100)));
            }));
  }

  private String addresses(FileKind kind, Family family) {
    String scope = maybe(50, kind == FileKind.GUEST ? dice.word("dc/ guest/") : "dc/");
    return switch (dice.below(7)) {
      case 0, 1 -> "+" + scope + "one";
      case 2 -> "+two";
      case 3 -> scope + family;
      case 4 ->
          Network.address(family, 0, dice.below(8))
              + "-"
              + Network.address(family, dice.below(2), 8 + dice.below(200));
      default -> String.join(",", dice.some(3, () -> network(family)));
    };
  }

  private String network(Family family) {
    return range(family).toString();
  }

  private AddressRange range(Family family) {
    return AddressRange.network(
        dice.address(family),
        dice.percent(3) ? 0 : family.bits() - dice.number(0, 0, 1, 2, 3, 4, 7, 8, 12));
  }

  private List<RequiredTraffic> required() {
    List<RequiredTraffic> required = new ArrayList<>();
    boolean onlyIpv4 = dice.percent(50);
    Supplier<AddressSet> peers =
        () -> AddressSet.of(dice.some(3, () -> range(onlyIpv4 ? Family.IPV4 : family())));
    Family meshFamily = onlyIpv4 ? Family.IPV4 : family();
    AddressSet routedMesh =
        AddressSet.of(
            Stream.of(Station.values())
                .filter(_ -> dice.percent(85))
                .map(station -> AddressRange.of(station.address(meshFamily)))
                .toList());
    AddressSet nodes = dice.percent(50) ? routedMesh : peers.get();
    for (Direction direction : List.of(Direction.IN, Direction.OUT)) {
      required.add(
          new RequiredTraffic(
              "Corosync", direction, nodes, to(Service.UDP, COROSYNC_PORT, COROSYNC_PORT), true));
      required.add(
          new RequiredTraffic("migration", direction, nodes, to(Service.TCP, 60000, 60100), false));
    }
    required.add(
        new RequiredTraffic(
            "fence device", Direction.OUT, peers.get(), to(Service.UDP, 623, 623), false));
    required.add(
        new RequiredTraffic(
            "storage", Direction.OUT, peers.get(), to(Service.TCP, 445, 445), false));
    return required.stream().filter(_ -> dice.percent(70)).toList();
  }

  private static Service to(int protocol, int first, int last) {
    return new Service(
        protocol,
        List.of(),
        List.of(new PortRange(first, last)),
        OptionalInt.empty(),
        OptionalInt.empty());
  }

  private Family family() {
    return dice.of(List.of(Family.values()));
  }

  private String maybe(int percent, String text) {
    return dice.percent(percent) ? text : "";
  }
}
