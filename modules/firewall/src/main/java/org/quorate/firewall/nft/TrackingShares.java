package org.quorate.firewall.nft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.firewall.nft.ObjectName.Kind;
import org.quorate.firewall.rules.ConntrackZones;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.TrackingFacts;

/** Divides the connection table among the guests: their zones, and a limit for each port. */
record TrackingShares(NodeRules node, TrackingFacts facts, BridgeTracking tracking) {
  /** Half of the smallest table that {@code host.fw} can ask for. */
  private static final long CONNECTIONS_MIN = 16_384;

  /** The kernel walks a list for each new connection, so a hash divides a port's among these. */
  private static final int LISTS = 256;

  /** For 4,096 busy ports. */
  private static final int LISTS_MAX = 1 << 20;

  private static final String LIMIT = " ct count over ";

  static boolean isLimit(String rule) {
    return rule.contains(LIMIT);
  }

  void build(TableBuilder inet, TableBuilder bridge) {
    zones(inet, bridge);
    limit(tracking == BridgeTracking.NATIVE ? bridge : inet);
  }

  /**
   * A frame has the zone of the guest that sends or receives it. It stays in the default zone if it
   * is for the host, whose own and routed packets are there, or if both guests' zones differ.
   */
  private void zones(TableBuilder inet, TableBuilder bridge) {
    Map<Integer, TreeSet<String>> macs = new TreeMap<>();
    ConntrackZones.ofPorts(node, facts)
        .forEach((port, zone) -> macs.computeIfAbsent(zone, _ -> new TreeSet<>()).add(port.mac()));
    macs.remove(ConntrackZones.DEFAULT);
    if (macs.isEmpty()) {
      return;
    }
    TableBuilder table = tracking == BridgeTracking.NATIVE ? bridge : inet;
    List<String> all = macs.values().stream().flatMap(TreeSet::stream).toList();
    table.add(Kind.SET, "zoned", "type ether_addr", all);
    List<String> chains = new ArrayList<>();
    macs.forEach((zone, members) -> {
      String own = table.add(Kind.SET, "zone_" + zone, "type ether_addr", List.copyOf(members));
      String jump =
          table.jump(
              "zone",
              List.of(
                  "ether daddr @zoned ether daddr != @" + own + " accept",
                  "ct zone set " + zone + " accept"));
      members.forEach(mac -> chains.add(mac + " : " + jump));
    });
    table.add(Kind.MAP, "zones", "type ether_addr : verdict", chains);
    List<String> rules = new ArrayList<>();
    if (tracking == BridgeTracking.NATIVE) {
      rules.add("meta pkttype host accept");
      rules.add("meta protocol != ip meta protocol != ip6 accept");
    } else {
      Marks.identifyForHost(inet, bridge);
      rules.add(Marks.IS_FOR_HOST + "accept");
    }
    String bridged = tracking == BridgeTracking.NATIVE ? "" : "meta iifkind \"bridge\" ";
    rules.add(bridged + "ether saddr vmap @zones");
    rules.add(bridged + "ether daddr vmap @zones");
    table.hook("assign_zones", "prerouting", Priority.ZONES, rules);
  }

  /**
   * Counts only what a guest opens. A limit on incoming connections would let a SYN flood close a
   * guest's ports, whereas the kernel evicts such entries from a full table.
   */
  private void limit(TableBuilder table) {
    long size =
        node.host()
            .map(host -> host.tracking().sysctls().get("nf_conntrack_max"))
            .orElse(facts.tableSize());
    if (size == 0) {
      return; // the table has no limit
    }
    long each = Math.ceilDiv(Math.max(CONNECTIONS_MIN, size / 2), LISTS);
    boolean byName = tracking == BridgeTracking.NATIVE;
    String type = byName ? "ifname" : "ether_addr";
    // An element keeps its limit, so another limit needs another set.
    String set =
        table.add(
            Kind.SET,
            "connections_" + each,
            "type %s . mark; size %s; flags dynamic".formatted(type, LISTS_MAX),
            List.of());
    List<String> steps = new ArrayList<>();
    for (Family family : Family.values()) {
      steps.add(
          "%sadd @%s { %s . jhash %4$s saddr . %4$s daddr . th sport . th dport mod %5$s%6$s%7$s } drop"
              .formatted(
                  table.table.only(family),
                  set,
                  byName ? "iifname" : "ether saddr",
                  family == Family.IPV4 ? "ip" : "ip6",
                  LISTS,
                  LIMIT,
                  each));
    }
    // Each packet of a connection without replies is new, but only the first is unconfirmed.
    List<String> rules =
        new ArrayList<>(List.of("ct state != new accept", "ct status confirmed accept"));
    String count = table.jump("count", steps);
    if (byName) {
      rules.add("iifname \"tap*\" " + count);
      rules.add("iifname \"veth*\" " + count);
    } else {
      // br_netfilter does not show the port.
      table.add(
          Kind.SET,
          "guest_macs",
          "type ether_addr",
          node.guests().stream()
              .flatMap(guest -> guest.ports().stream())
              .map(port -> port.device().mac())
              .distinct()
              .toList());
      rules.add("meta iifkind \"bridge\" ether saddr @guest_macs " + count);
    }
    table.hook("limit_connections", "prerouting", Priority.AFTER_TRACKING, rules);
  }
}
