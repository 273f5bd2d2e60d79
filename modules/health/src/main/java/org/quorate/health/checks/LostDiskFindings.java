package org.quorate.health.checks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.health.Finding;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.ReplicaLookup;
import org.quorate.tree.replication.ReplicaState;

/** The guests whose node no longer has their local disks; part of the check {@code storages}. */
final class LostDiskFindings {
  private LostDiskFindings() {}

  static List<Finding> of(ClusterFacts cluster) throws IOException {
    ReplicaLookup lookup = new ReplicaLookup(cluster.ha().tree()::read);
    List<Finding> findings = new ArrayList<>();
    for (NodeName node : cluster.members()) {
      for (VmId guest :
          lookup.localData(node).disks().stream()
              .filter(LostDiskFindings::isLost)
              .map(LocalData.Disk::guest)
              .distinct()
              .toList()) {
        Optional<LocalData.Disk> lost =
            lookup.lostDisks(guest, node).stream().filter(LostDiskFindings::isLost).findFirst();
        if (lost.isPresent()) {
          boolean recoverable =
              lookup.of(guest, node).stream()
                  .flatMap(all -> all.replicas().values().stream())
                  .filter(replica -> cluster.nodes().contains(replica.node()))
                  .anyMatch(ReplicaState::hasAllDisks);
          findings.add(
              Finding.warning(
                      id(guest),
                      Message.of(
                          "finding.storages.lost-disk",
                          "guest {vmid} has lost its disk '{volume}' on {node}",
                          guest,
                          lost.get().volume(),
                          node),
                      recoverable
                          ? Message.of(
                              "remedy.storages.lost-disk.replica",
                              "Bring the storage's data back, or continue from the replica with 'pvesr recover {vmid}'.",
                              guest)
                          : Message.of(
                              "remedy.storages.lost-disk.backup",
                              "Bring the storage's data back, or restore the guest from a backup."))
                  .about(Finding.VMID, guest)
                  .about(Finding.NODE, node));
        }
      }
    }
    return findings;
  }

  static String id(Object guest) {
    return "storages/lost:" + guest;
  }

  /** An unavailable storage has a finding of its own. */
  private static boolean isLost(LocalData.Disk disk) {
    return !disk.isPresent() && disk.state() != LocalData.State.UNAVAILABLE;
  }
}
