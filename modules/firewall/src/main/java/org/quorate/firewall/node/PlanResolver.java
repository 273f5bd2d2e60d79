package org.quorate.firewall.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.Resolved;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.required.ProbeRules;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.HostFilter;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.NodeName;

/**
 * Resolves a plan's texts. What has not changed since the last plan keeps its instance. It does no
 * I/O, and is not thread-safe.
 */
final class PlanResolver {
  private final NodeName node;

  /** That of the last plan; the maps are cleared when it changes. */
  private AddressSet network = AddressSet.EMPTY;

  private final Map<String, RuleResolver> resolvers = new HashMap<>();
  private final Map<RuleSource, Resolved<HostFilter>> hosts = new HashMap<>();
  private final Map<NodePlan.Guest, Resolved<GuestFilter>> guests = new HashMap<>();

  PlanResolver(NodeName node) {
    this.node = node;
  }

  NodeRules resolve(NodePlan plan) throws FirewallKernel.Rejected {
    if (plan.filtersNothing()) {
      return NodeRules.NONE;
    }
    if (!plan.network().equals(network)) {
      retain(NodePlan.NONE);
      network = plan.network();
    }
    Optional<HostFilter> host = Optional.empty();
    if (plan.host().isPresent()) {
      host = filter(hosts.computeIfAbsent(plan.host().get(), this::host));
    }
    List<GuestFilter> filters = new ArrayList<>();
    for (NodePlan.Guest guest : plan.guests().values()) {
      filter(guests.computeIfAbsent(guest, this::guest)).ifPresent(filters::add);
    }
    RuleResolver cluster = resolver(plan.cluster());
    return new NodeRules(
        host,
        plan.required(),
        ProbeRules.addedTo(filters, plan.required()),
        cluster.blacklist(),
        cluster.logLimit());
  }

  /** Forgets what this plan does not use. */
  void retain(NodePlan plan) {
    guests.keySet().removeIf(guest -> !guest.equals(plan.guests().get(guest.vmid())));
    hosts.keySet().retainAll(plan.host().stream().toList());
    resolvers.keySet().retainAll(Set.of(plan.cluster()));
  }

  private Resolved<HostFilter> host(RuleSource source) {
    return resolver(source.cluster())
        .host(FirewallFile.parse(FirewallPath.host(node), source.text()));
  }

  private Resolved<GuestFilter> guest(NodePlan.Guest guest) {
    FirewallFile file = FirewallFile.parse(FirewallPath.guest(guest.vmid()), guest.source().text());
    return resolver(guest.source().cluster()).guest(guest.vmid(), file, guest.ports());
  }

  private RuleResolver resolver(String cluster) {
    return resolvers.computeIfAbsent(
        cluster, text -> new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, text), network));
  }

  /** A saved plan may come from a release that accepted more. */
  private static <T> Optional<T> filter(Resolved<T> resolved) throws FirewallKernel.Rejected {
    if (!resolved.valid()) {
      throw new FirewallKernel.Rejected(resolved.errors().getFirst().located());
    }
    return resolved.filter();
  }
}
