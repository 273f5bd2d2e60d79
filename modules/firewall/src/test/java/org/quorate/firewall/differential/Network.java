package org.quorate.firewall.differential;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Family;

/** The node's interfaces and addresses, as commands for replay.py. */
final class Network {
  static final int REMOTE = 9;
  static final int ACCESS_VLAN = 20;
  static final int TRUNK_VLAN = 30;
  static final String BRIDGE = "vmbr0";
  static final String VLAN_INTERFACE = BRIDGE + "." + ACCESS_VLAN;
  static final Address BROADCAST = address(Family.IPV4, 0, 255);

  private static final List<AddressRange> PEERS =
      Stream.of("10.0.0.0/8", "fd00::/16", "fe80::2-fe80::ffff:ffff:ffff:0")
          .map(text -> AddressRange.parse(text).orElseThrow())
          .toList();

  /** Without it, the reset of a closed port would end each connection that the host accepts. */
  private static final String NO_RESETS =
      """
      table inet test {
        chain input { type filter hook input priority 1000; tcp dport set 9; }
      }
      """;

  private static final String SETTINGS =
      """
      sysctl net/ipv4/ip_forward 1
      sysctl net/ipv6/conf/all/forwarding 1
      sysctl net/ipv4/conf/all/rp_filter 0
      sysctl net/ipv4/conf/default/rp_filter 0
      sysctl net/ipv4/icmp_echo_ignore_all 1
      sysctl net/ipv6/icmp/echo_ignore_all 1
      sysctl net/ipv4/icmp_ratemask 0
      sysctl net/ipv6/icmp/ratemask 0
      """;

  private Network() {}

  /** 10.0.NETWORK.HOST, or the same two bytes in fd00::/112. */
  static Address address(Family family, int network, int host) {
    BigInteger prefix =
        BigInteger.valueOf(family == Family.IPV4 ? 10 : 0xfd).shiftLeft(family.bits() - 8);
    return new Address(family, prefix.add(BigInteger.valueOf(256L * network + host)));
  }

  static Address address(String text) {
    return Address.parse(text).orElseThrow();
  }

  static AddressRange subnet(Family family, int network) {
    return AddressRange.network(address(family, network, 0), family.bits() - 8);
  }

  /** Whether the kernel takes it for the unicast address of another machine. */
  static boolean isPeer(Address address) {
    return PEERS.stream().anyMatch(range -> range.contains(address))
        && !address.equals(BROADCAST)
        && !address.equals(address(address.family(), 0, 0))
        && !address.equals(Station.HOST.address(address.family()));
  }

  /** Writes the files that the returned commands read. */
  static List<String> setUp(Path directory, boolean vlanAware) throws IOException {
    List<String> commands = new ArrayList<>(SETTINGS.lines().toList());
    List<String> ip = new ArrayList<>();
    List<String> bridge = new ArrayList<>();
    ip.add(
        "link add %s up address %s type bridge mcast_snooping 0%s"
            .formatted(BRIDGE, Station.HOST.mac(), vlanAware ? " vlan_filtering 1" : ""));
    ip.add("link set %s address %s up".formatted(Station.REMOTE.device, Station.HOST.mac()));
    if (vlanAware) {
      ip.add(
          "link add link %s name %s up type vlan id %d"
              .formatted(BRIDGE, VLAN_INTERFACE, ACCESS_VLAN));
      bridge.add("vlan add dev %s vid %d self".formatted(BRIDGE, ACCESS_VLAN));
    }
    for (Station station : EnumSet.range(Station.OUTSIDE, Station.REMOTE)) {
      commands.add("tap " + station.device);
      commands.add("run tc qdisc replace dev %s root noqueue".formatted(station.device));
      if (station != Station.REMOTE) {
        ip.add("link set %s master %s up".formatted(station.device, BRIDGE));
        bridge.addAll(port(station, vlanAware));
      }
    }
    for (Family family : Family.values()) {
      ip.addAll(routes(family, vlanAware));
    }
    Files.write(directory.resolve("ip"), ip);
    Files.write(directory.resolve("bridge"), bridge);
    Files.writeString(directory.resolve("test.nft"), NO_RESETS);
    commands.addAll(
        List.of("run ip -batch ip", "run bridge -batch bridge", "run nft -f ./test.nft"));
    Wire.PROTOCOLS.forEach(protocol -> commands.add("listen " + protocol));
    return commands;
  }

  private static List<String> port(Station station, boolean vlanAware) {
    List<String> commands = new ArrayList<>(List.of("link set dev %s learning off"));
    if (vlanAware) {
      commands.addAll(
          station == Station.VM_SECOND
              ? List.of("vlan del dev %s vid 1", "vlan add dev %s pvid untagged vid " + ACCESS_VLAN)
              : List.of("vlan add dev %s vid " + ACCESS_VLAN, "vlan add dev %s vid " + TRUNK_VLAN));
    }
    commands.add("fdb add " + station.mac() + " dev %s master static");
    return commands.stream().map(command -> command.formatted(station.device)).toList();
  }

  private static List<String> routes(Family family, boolean vlanAware) {
    List<String> commands = new ArrayList<>();
    commands.add(
        "address add %s/%d dev %s%s"
            .formatted(
                Station.HOST.address(family),
                family.bits() - 8,
                BRIDGE,
                family == Family.IPV6 ? " nodad" : ""));
    // Answers to any made-up source must leave at once, without address resolution.
    String route = "route add %s via %s dev %s onlink";
    String gateway = family == Family.IPV4 ? "192.0.2.1" : "fe80::1";
    String neighbor = "neighbor replace %s lladdr %s dev %s";
    commands.add(route.formatted("default", gateway, BRIDGE));
    commands.add(neighbor.formatted(gateway, Station.OUTSIDE.mac(), BRIDGE));
    commands.add(route.formatted(subnet(family, REMOTE), gateway, Station.REMOTE.device));
    commands.add(neighbor.formatted(gateway, Station.REMOTE.mac(), Station.REMOTE.device));
    for (int half : new int[] {0, 128}) {
      commands.add(
          route.formatted(
              AddressRange.network(address(family, 0, half), family.bits() - 7), gateway, BRIDGE));
    }
    for (Station station : EnumSet.range(Station.OUTSIDE, Station.UNFILTERED)) {
      int metric = 1;
      for (String device : vlanAware ? List.of(BRIDGE, VLAN_INTERFACE) : List.of(BRIDGE)) {
        commands.add(
            "route add %s dev %s metric %d".formatted(station.address(family), device, metric++));
        commands.add(neighbor.formatted(station.address(family), station.mac(), device));
      }
    }
    return commands;
  }
}
