package org.quorate.ha.loss;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * A storage, network or PDU whose loss alone costs quorum or fencing.
 *
 * @param failed the nodes that lose power or leave the cluster
 * @param unfenced the nodes that lose their last fence device or fencing storage
 */
public record SinglePoint(
    Component component, boolean costsQuorum, List<NodeName> failed, List<NodeName> unfenced) {
  /** Those of a cluster with all nodes online; a network or PDU with several names appears once. */
  public static List<SinglePoint> of(Infrastructure cluster) {
    List<SinglePoint> found = new ArrayList<>();
    Set<Object> tried = new HashSet<>();
    for (Component one : Components.of(cluster).all()) {
      boolean storage = one.kind() == Component.Kind.STORAGE;
      if (one.isNodes()
          || (storage
              && cluster.fencingStorages().stream()
                  .noneMatch(id ->
                      id.equals(one.name()) || cluster.storages().base(id).equals(one.name())))) {
        continue;
      }
      Damage damage = new Damage(cluster, cluster.nodes(), List.of(one));
      if (storage || tried.add(List.of(damage.pdus, damage.interfaces))) {
        of(one, damage).ifPresent(found::add);
      }
    }
    return found;
  }

  private static Optional<SinglePoint> of(Component component, Damage damage) {
    Partition partition = Partition.after(damage, true);
    List<NodeName> failed =
        damage.online.stream().filter(node -> !partition.nodes().contains(node)).toList();
    if (!partition.count().isQuorate()) {
      return Optional.of(new SinglePoint(component, true, failed, List.of()));
    }
    List<NodeName> unfenced =
        damage.online.stream()
            .filter(node -> {
              RemainingFencing fencing = RemainingFencing.of(node, damage, partition);
              return fencing.methods().isEmpty() && !fencing.lost().isEmpty();
            })
            .toList();
    return unfenced.isEmpty()
        ? Optional.empty()
        : Optional.of(new SinglePoint(component, false, failed, unfenced));
  }
}
