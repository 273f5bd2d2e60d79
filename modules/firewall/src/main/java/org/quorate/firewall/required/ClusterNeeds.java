package org.quorate.firewall.required;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.PortRange;
import org.quorate.firewall.rules.Service;
import org.quorate.model.io.ServerPorts;

/** The protocols and ports of the cluster's own services. */
public final class ClusterNeeds {
  /** The purpose of the exception that ends with the last join token. */
  public static final String JOINING_NODE = "joining node";

  /** The purpose of the traffic between all addresses of the nodes. */
  public static final String NODES = "cluster nodes";

  private static final String COROSYNC = "Corosync";
  private static final int SCTP = 132;
  private static final int API = 8006;
  private static final int LINKS = 8;
  private static final int FIRST_LINK_PORT = 5405;

  /** The memory and disks of migrations, and replication. */
  private static final PortRange TRANSFERS = new PortRange(60000, 60100);

  /** Proxmox VE's nodes also use SSH, the SPICE proxy and VNC. */
  private static final List<PortRange> NODE_PORTS =
      List.of(
          PortRange.of(22),
          PortRange.of(3128),
          new PortRange(5900, 5999),
          PortRange.of(API),
          TRANSFERS);

  private ClusterNeeds() {}

  /**
   * The links and the QDevice. The default ports of all links are open, also to the links'
   * networks, since Corosync uses a new link or node before the rules can follow.
   *
   * @param keys the settings of {@code corosync.conf}, named as in cmap_keys(7)
   */
  public static List<Need> corosync(Map<String, String> keys) {
    List<String> peers = new ArrayList<>(List.of(Need.NODES, Need.LINK_NETWORKS));
    peers.addAll(linkAddresses(keys));
    List<Need> needs = new ArrayList<>();
    peers.forEach(peer -> needs.addAll(defaultLinks(peer)));
    for (int link = 0; link < LINKS; link++) {
      String prefix = "totem.interface." + link + ".";
      List<PortRange> port =
          List.of(
              PortRange.of(
                  ServerPorts.port(keys.getOrDefault(prefix + "mcastport", ""))
                      .orElse(FIRST_LINK_PORT + link)));
      boolean sctp = "sctp".equals(keys.get(prefix + "knet_transport"));
      for (String peer : peers) {
        needs.addAll(
            both(COROSYNC, peer, Need.ports(sctp ? SCTP : Service.UDP, List.of(), port), true));
        if (sctp) { // an association has an ephemeral port at one end
          needs.addAll(both(COROSYNC, peer, Need.ports(SCTP, port, List.of()), true));
        }
      }
      if (link == 0 && "udp".equals(keys.get("totem.transport"))) {
        needs.addAll(multicast(port));
      }
    }
    String witness = keys.get("quorum.device.net.host");
    if (witness != null) {
      int port = ServerPorts.port(keys.getOrDefault("quorum.device.net.port", "")).orElse(5403);
      needs.addAll(Need.to("QDevice", List.of(ServerPorts.tcp(witness, port))));
    }
    return needs;
  }

  /** Every {@code ringN_addr} among the keys of {@link #corosync}. */
  public static List<String> linkAddresses(Map<String, String> keys) {
    return keys.entrySet().stream()
        .filter(key -> key.getKey().startsWith("nodelist.node.") && key.getKey().endsWith("_addr"))
        .map(key -> key.getValue().replaceFirst("%.*", ""))
        .toList();
  }

  /** Corosync's default ports, in both directions. */
  public static List<Need> defaultLinks(String peer) {
    return both(
        COROSYNC,
        peer,
        Need.ports(
            Service.UDP,
            List.of(),
            List.of(new PortRange(FIRST_LINK_PORT, FIRST_LINK_PORT + LINKS - 1))),
        true);
  }

  /** Corosync derives its group from the cluster's name. */
  private static List<Need> multicast(List<PortRange> port) {
    return Stream.of("224.0.0.0/4", "ff00::/8")
        .map(groups ->
            new Need(
                COROSYNC, Direction.OUT, groups, Need.ports(Service.UDP, List.of(), port), true))
        .toList();
  }

  /**
   * The API, transfers, consoles, pings, and HA's question before it fences.
   *
   * @param queryPort both ends of that question use it, so it needs no tracking
   */
  public static List<Need> nodes(int queryPort) {
    List<Need> needs =
        new ArrayList<>(
            both(NODES, Need.NODES, Need.ports(Service.TCP, List.of(), NODE_PORTS), false));
    needs.addAll(
        both(
            NODES,
            Need.NODES,
            Need.ports(Service.UDP, List.of(), List.of(PortRange.of(queryPort))),
            true));
    needs.addAll(ping(NODES, Direction.IN, Need.NODES));
    needs.addAll(ping(NODES, Direction.OUT, Need.NODES));
    return needs;
  }

  /** The API between this node and a host that is not a member yet. */
  public static List<Need> joiningNode(Direction direction) {
    return List.of(
        new Need(
            JOINING_NODE,
            direction,
            Need.LINK_NETWORKS,
            Need.ports(Service.TCP, List.of(), List.of(PortRange.of(API))),
            false));
  }

  /** For nodes that have not published their address in that network. */
  public static List<Need> transfers(String purpose, String network) {
    List<Need> needs =
        new ArrayList<>(
            both(purpose, network, Need.ports(Service.TCP, List.of(), List.of(TRANSFERS)), false));
    needs.addAll(Need.to(purpose, List.of(ServerPorts.tcp(network, API))));
    return needs;
  }

  public static List<Need> ping(String purpose, Direction direction, String peer) {
    return List.of(
        new Need(purpose, direction, peer, icmp(Service.ICMP, 8), false),
        new Need(purpose, direction, peer, icmp(Service.ICMPV6, 128), false));
  }

  /** Any IPv6 entry lets all neighbor discovery pass, and ARP is never filtered. */
  public static Need uplinkProbe(String address) {
    return new Need("uplink probes", Direction.OUT, address, icmp(Service.ICMPV6, 135), false);
  }

  /** Any server may answer a broadcast, and connection tracking does not relate the two. */
  public static List<Need> dhcp(Family family) {
    boolean four = family == Family.IPV4;
    List<PortRange> client = List.of(PortRange.of(four ? 68 : 546));
    List<PortRange> server = List.of(PortRange.of(four ? 67 : 547));
    return List.of(
        new Need(
            "DHCP",
            Direction.OUT,
            four ? "0.0.0.0/0" : "::/0",
            Need.ports(Service.UDP, client, server),
            false),
        new Need(
            "DHCP",
            Direction.IN,
            four ? "0.0.0.0/0" : "::/0",
            Need.ports(Service.UDP, four ? server : List.of(), client),
            false));
  }

  private static Service icmp(int protocol, int type) {
    return new Service(protocol, List.of(), List.of(), OptionalInt.of(type), OptionalInt.empty());
  }

  private static List<Need> both(String purpose, String peer, Service service, boolean untracked) {
    return List.of(
        new Need(purpose, Direction.IN, peer, service, untracked),
        new Need(purpose, Direction.OUT, peer, service, untracked));
  }
}
