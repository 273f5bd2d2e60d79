package org.quorate.firewall.node;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;

/** Makes a node's plan from the files. It changes nothing. */
record Planner(Tree tree, FirewallCluster cluster) {
  private static final Pattern PORT = Pattern.compile("(?:tap|veth)([1-9][0-9]{2,8})i[0-9]+");

  /**
   * What only a node itself knows.
   *
   * @param before its last plan
   * @param interfaces the names of those that exist
   */
  record Presence(
      NodePlan before, Map<VmId, List<GuestInterface>> admitted, Set<String> interfaces) {
    static final Presence NONE = new Presence(NodePlan.NONE, Map.of(), Set.of());
  }

  /**
   * @param local whether its configuration is on the node
   * @param unbridged the numbers of its devices with {@code firewall=1} and no bridge
   */
  record GuestChoice(
      GuestType type,
      GuestIdentity identity,
      boolean local,
      Choice choice,
      List<Integer> unbridged) {}

  /**
   * @param lingering whether a port is filtered only for as long as its interface exists
   */
  record Planned(
      NodePlan plan,
      Choice host,
      Map<VmId, GuestChoice> guests,
      List<FirewallProblem> problems,
      boolean lingering) {
    boolean isUnsettled() {
      return Stream.concat(Stream.of(host), guests.values().stream().map(GuestChoice::choice))
          .anyMatch(choice -> choice.basis() == Choice.Basis.UNSETTLED);
    }
  }

  /** For a cluster whose switch is on. */
  Planned plan(
      NodeName node, FirewallFiles.Reading files, Presence presence, Predicate<VmId> included)
      throws IOException {
    NodePlan before = presence.before();
    Choice host = files.host(node);
    Set<FirewallProblem> problems = new LinkedHashSet<>(files.cluster().problems());
    problems.addAll(host.problems());
    Map<VmId, GuestChoice> choices = new HashMap<>();
    SortedMap<VmId, NodePlan.Guest> guests = new TreeMap<>();
    boolean lingering = false;
    for (Map.Entry<VmId, Optional<StoredGuest>> entry :
        candidates(node, presence, included).entrySet()) {
      VmId vmid = entry.getKey();
      Optional<StoredGuest> stored = entry.getValue();
      boolean local = stored.filter(guest -> guest.node().equals(node)).isPresent();
      GuestDevices devices =
          stored.isPresent() ? stored.get().get(GuestDevices.FACT, cluster) : GuestDevices.NONE;
      List<GuestInterface> admitted = presence.admitted().getOrDefault(vmid, List.of());
      Optional<NodePlan.Guest> earlier = before.guest(vmid);
      List<GuestInterface> ports =
          devices.ports(
              local,
              admitted,
              earlier.map(NodePlan.Guest::ports).orElse(List.of()),
              presence.interfaces());
      GuestIdentity identity = identity(stored).or(ports);
      boolean runs = ports.stream().anyMatch(port -> presence.interfaces().contains(port.port()));
      Choice choice = files.guest(vmid, identity);
      if (choice.source().isEmpty() && runs && earlier.isPresent()) {
        // A running guest stays the same guest with a new MAC address or UUID.
        choice = files.guest(vmid, earlier.get().identity());
      }
      choices.put(
          vmid,
          new GuestChoice(
              stored.map(StoredGuest::type).orElse(GuestType.VM),
              identity,
              local,
              choice,
              devices.unbridged()));
      if (local) {
        problems.addAll(choice.problems());
        if (choice.enabled()) {
          devices
              .unreadable()
              .values()
              .forEach(why ->
                  problems.add(
                      new FirewallProblem(
                          FirewallProblem.Kind.UNREADABLE, stored.orElseThrow().path(), 0, why)));
        }
      }
      Optional<RuleSource> source =
          choice.lacksRules()
              ? earlier
                  .filter(old ->
                      identity.continues(old.identity())
                          || (runs && !Collections.disjoint(ports, old.ports())))
                  .map(NodePlan.Guest::source)
              : choice.filter();
      if (source.isPresent() && !ports.isEmpty()) {
        guests.put(vmid, new NodePlan.Guest(vmid, identity, source.get(), ports));
        lingering |=
            ports.stream()
                .anyMatch(port ->
                    !admitted.contains(port) && !(local && devices.filtered().contains(port)));
      }
    }
    NodePlan plan =
        new NodePlan(
            files.cluster().source().map(RuleSource::text).orElse(before.cluster()),
            host.lacksRules() ? before.host() : host.filter(),
            before.network(),
            List.of(),
            guests);
    return new Planned(withTraffic(node, plan), host, choices, List.copyOf(problems), lingering);
  }

  /**
   * With the node's current network, and the cluster's own traffic. Guests' rules alone need that
   * too: they switch on connection tracking, from which Corosync is exempt.
   */
  NodePlan withTraffic(NodeName node, NodePlan plan) {
    return plan.filtersNothing()
        ? plan
        : plan.withTraffic(cluster.network(node).orElse(plan.network()), cluster.required(node));
  }

  Optional<StoredGuest> find(VmId vmid) throws IOException {
    return tree.guests().all().stream().filter(guest -> guest.id().equals(vmid)).findFirst();
  }

  static GuestIdentity identity(Optional<StoredGuest> guest) throws IOException {
    return guest.isPresent() ? guest.get().get(GuestIdentity.FACT) : GuestIdentity.UNKNOWN;
  }

  /** The guests that have or may get an interface on the node, with their configurations. */
  private SortedMap<VmId, Optional<StoredGuest>> candidates(
      NodeName node, Presence presence, Predicate<VmId> included) throws IOException {
    SortedMap<VmId, Optional<StoredGuest>> guests = new TreeMap<>();
    presence.admitted().keySet().forEach(vmid -> guests.put(vmid, Optional.empty()));
    for (String name : presence.interfaces()) {
      Matcher port = PORT.matcher(name);
      if (port.matches()) {
        guests.put(VmId.parse(port.group(1)), Optional.empty());
      }
    }
    for (StoredGuest guest : tree.guests().all()) {
      if (guest.node().equals(node) || guests.containsKey(guest.id())) {
        guests.put(guest.id(), Optional.of(guest));
      }
    }
    guests.keySet().removeIf(included.negate());
    return guests;
  }
}
