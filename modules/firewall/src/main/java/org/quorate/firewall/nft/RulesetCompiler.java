package org.quorate.firewall.nft;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.HostFilter;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.TrackingFacts;
import org.quorate.model.Quoted;

/** Compiles the rules of a node for nftables 1.0.6 and Linux 6.1, or later ones. */
public final class RulesetCompiler {
  private RulesetCompiler() {}

  /**
   * Equal rules give equal text.
   *
   * @throws IllegalArgumentException for a name that no valid firewall file contains
   */
  public static Ruleset compile(NodeRules node, BridgeTracking tracking) {
    return compile(node, tracking, Optional.empty(), TrackingFacts.DEFAULT);
  }

  /**
   * @param bypassing the host's addresses, if the cluster's connections must bypass the connection
   *     table
   */
  public static Ruleset compile(
      NodeRules node,
      BridgeTracking tracking,
      Optional<AddressSet> bypassing,
      TrackingFacts facts) {
    if (node.filtersNothing()) {
      return Ruleset.EMPTY;
    }
    TableBuilder inet = new TableBuilder(NftTable.INET);
    TableBuilder bridge = new TableBuilder(NftTable.BRIDGE);
    Verdicts hostVerdicts = new Verdicts(inet, node.logLimit());
    Verdicts guestVerdicts = new Verdicts(bridge, node.logLimit());
    Map<String, Long> sysctls = new HashMap<>();
    TrackingBypass bypass =
        bypassing.map(own -> new TrackingBypass(node, own)).orElse(TrackingBypass.NONE);
    TrackingChains.build(node, bypass, inet);
    if (node.host().isPresent()) {
      HostFilter host = node.host().get();
      new HostChains(node, host, inet, hostVerdicts).build(bypass);
      if (host.forward().isPresent()) {
        Marks.identifyBridged(inet, bridge);
      }
      host.tracking().sysctls().forEach((name, value) -> sysctls.put(sysctl(name), value));
    }
    if (!node.guests().isEmpty()) {
      new GuestChains(node, tracking, bridge, guestVerdicts).build(inet);
      new TrackingShares(node, facts, tracking).build(inet, bridge);
      if (tracking == BridgeTracking.NATIVE) {
        TrackingChains.build(node, bypass, bridge);
      } else {
        Marks.carryState(inet, bridge);
        for (String name : List.of("call-iptables", "call-ip6tables", "filter-vlan-tagged")) {
          sysctls.put("net/bridge/bridge-nf-" + name, 1L);
        }
      }
    }
    Map<ObjectName, Definition> objects = new LinkedHashMap<>(inet.objects);
    objects.putAll(bridge.objects);
    return new Ruleset(objects, sysctls, hostVerdicts.logs() || guestVerdicts.logs());
  }

  private static String sysctl(String name) {
    if (!name.matches("nf_conntrack_\\w+")) {
      throw new IllegalArgumentException("not a conntrack setting: " + Quoted.of(name));
    }
    return "net/netfilter/" + name;
  }
}
