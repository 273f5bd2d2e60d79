package org.quorate.firewall.node;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.model.VmId;

/**
 * The texts and interfaces from which a node's rules follow. Unlike the rules, they are small
 * enough to compare and save after each change.
 *
 * @param cluster the version of {@code cluster.fw} that gives the blacklist and the log's limit
 * @param host empty if the host is not filtered
 */
record NodePlan(
    String cluster,
    Optional<RuleSource> host,
    AddressSet network,
    List<RequiredTraffic> required,
    SortedMap<VmId, Guest> guests) {
  static final NodePlan NONE =
      new NodePlan("", Optional.empty(), AddressSet.EMPTY, List.of(), Collections.emptySortedMap());

  /** A filtered guest. */
  record Guest(VmId vmid, GuestIdentity identity, RuleSource source, List<GuestInterface> ports) {}

  boolean filtersNothing() {
    return host.isEmpty() && guests.isEmpty();
  }

  Optional<Guest> guest(VmId vmid) {
    return Optional.ofNullable(guests.get(vmid));
  }

  NodePlan withGuests(Collection<Guest> others) {
    SortedMap<VmId, Guest> sorted = new TreeMap<>();
    others.forEach(guest -> sorted.put(guest.vmid(), guest));
    return new NodePlan(cluster, host, network, required, sorted);
  }

  NodePlan withHost(Optional<RuleSource> other) {
    return new NodePlan(cluster, other, network, required, guests);
  }

  NodePlan withTraffic(AddressSet otherNetwork, List<RequiredTraffic> otherRequired) {
    return new NodePlan(cluster, host, otherNetwork, otherRequired, guests);
  }
}
