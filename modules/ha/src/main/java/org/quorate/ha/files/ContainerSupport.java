package org.quorate.ha.files;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.ha.status.LrmStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;

/**
 * Which nodes' LRMs can run containers, as each announces in its {@code lrm_status}. Proxmox VE's
 * can.
 *
 * @param older nodes with Quorate 0.2.0, which cannot, as during a rolling update
 */
public record ContainerSupport(Set<NodeName> capable, Set<NodeName> older) {
  static final ContainerSupport UNRESTRICTED = new ContainerSupport(Set.of(), Set.of());

  /** Beside Proxmox VE, every version of Quorate runs containers through {@code pct}. */
  public static ContainerSupport read(HaFiles files) throws IOException {
    if (files.isBesideProxmoxVe()) {
      return UNRESTRICTED;
    }
    Set<NodeName> capable = new TreeSet<>();
    Set<NodeName> older = new TreeSet<>();
    for (String name : files.tree().list("nodes")) {
      NodeName node = NodeName.of(name).orElse(null);
      if (node != null) {
        (lacks(files, node, LrmStatus::runsContainers) ? older : capable).add(node);
      }
    }
    return older.isEmpty() ? UNRESTRICTED : new ContainerSupport(capable, older);
  }

  static boolean lacks(HaFiles files, NodeName node, Predicate<LrmStatus> feature)
      throws IOException {
    try {
      return files.lrmStatus(node).filter(feature.negate()).isPresent();
    } catch (InvalidInput damaged) {
      return false; // its LRM rewrites the file before it starts anything
    }
  }

  /** What this means for the placement of every container. */
  List<HostConstraints.Tie> ties() {
    return older.isEmpty()
        ? List.of()
        : List.of(
            new HostConstraints.Tie(
                Message.of(
                    "placement.container-support", "it needs a Quorate version with containers"),
                capable));
  }
}
