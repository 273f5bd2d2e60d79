package org.quorate.ha.observed;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.ha.observed.NodeObservation.Identity;
import org.quorate.model.NodeName;

/**
 * Compares the nodes' identities of one storage. Two differ only if each node has read its own
 * after it had learnt of the other, so an identity that has just changed everywhere, or whose node
 * is down, is no difference.
 */
public record StorageComparison(SortedMap<NodeName, Identity> identities) {

  public static StorageComparison of(String id, Map<NodeName, NodeObservation> nodes) {
    SortedMap<NodeName, Identity> identities = new TreeMap<>();
    nodes.forEach((node, seen) ->
        Optional.ofNullable(seen.identities().get(id)).ifPresent(one -> identities.put(node, one)));
    return new StorageComparison(identities);
  }

  /** The identities that have been published. */
  public Set<String> values() {
    return identities.values().stream().map(Identity::value).collect(Collectors.toSet());
  }

  public boolean differ(NodeName first, NodeName second) {
    Identity one = identities.get(first);
    Identity other = identities.get(second);
    return one != null
        && other != null
        && !one.value().equals(other.value())
        && one.despite().contains(other.value())
        && other.despite().contains(one.value());
  }

  /**
   * Whether the node cannot have the disks of the guests of {@code home}. If they are not in what
   * {@code home} has now, its identity says nothing about where they are.
   */
  public boolean excludes(NodeName node, NodeName home) {
    Identity there = identities.get(home);
    return there != null && !there.lacksOwn() && differ(node, home);
  }

  /** Whether the node can take the guests of no other one that is to have the storage. */
  public boolean isIsolated(NodeName node, Collection<NodeName> users) {
    List<NodeName> others = users.stream().filter(other -> !other.equals(node)).toList();
    return !others.isEmpty() && others.stream().allMatch(other -> excludes(node, other));
  }

  /** The nodes that differ from the majority, or without one, from any other node. */
  public SortedSet<NodeName> deviants() {
    SortedSet<NodeName> found = new TreeSet<>();
    identities.forEach((node, own) -> {
      long same =
          identities.values().stream().filter(one -> one.value().equals(own.value())).count();
      if (2 * same <= identities.size()
          && identities.keySet().stream().anyMatch(other -> differ(node, other))) {
        found.add(node);
      }
    });
    return found;
  }
}
