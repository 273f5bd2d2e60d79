package org.quorate.ha.loss;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.model.NodeName;

/**
 * The ways in which the other nodes can still fence a node.
 *
 * @param devices those of the priorities at which every device works
 * @param storages those that can reject its writes
 * @param lost the devices and storages that no longer can
 * @param skipped the number of priorities that fail first
 */
record RemainingFencing(
    List<String> devices, List<String> storages, List<String> lost, int skipped) {
  static RemainingFencing of(NodeName node, Damage damage, Partition partition) {
    // The last member has no fencer, which is no fault of its devices.
    List<NodeName> fencers =
        partition.nodes().stream()
            .filter(other -> !other.equals(node) || partition.nodes().size() == 1)
            .toList();
    List<String> devices = new ArrayList<>();
    List<String> storages = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    int skipped = 0;
    for (List<FenceSwitch> level :
        damage.cluster.fence().usable(node).stream()
            .collect(
                Collectors.groupingBy(FenceSwitch::priority, TreeMap::new, Collectors.toList()))
            .values()) {
      boolean works =
          level.stream().allMatch(one -> damage.hasPower(one, node))
              && fencers.stream()
                  .anyMatch(fencer ->
                      level.stream()
                          .flatMap(one -> one.address().stream())
                          .allMatch(
                              address -> damage.reaches(fencer, StorageAddresses.host(address))));
      (works ? devices : lost)
          .addAll(level.stream().map(FenceSwitch::deviceName).distinct().toList());
      skipped += devices.isEmpty() ? 1 : 0;
    }
    for (String id : damage.cluster.storages().on(node)) {
      if (damage.cluster.fencingStorages().contains(id)) {
        if (fencers.stream().allMatch(fencer -> damage.losesStorage(fencer, id))) {
          lost.add("storage:" + id);
        } else {
          storages.add(id);
        }
      }
    }
    return new RemainingFencing(devices, storages, lost, skipped);
  }

  List<String> methods() {
    return Stream.concat(devices.stream(), storages.stream().map(id -> "storage:" + id)).toList();
  }
}
