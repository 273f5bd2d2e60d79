package org.quorate.guest.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Notes in /etc/pve that tell a node, which may be offline now, that volumes on its local storage
 * no longer belong to the guest with their id. The node acts only on such a note, never on the mere
 * absence of a guest, which an unmounted /etc/pve would look like.
 *
 * <pre>
 * nodes/NODE/obsolete-replicas/VMID   empty: the guest was destroyed
 * nodes/NODE/abandoned-disks/VMID     the guest's identity, then one volume a line: it failed over
 * </pre>
 */
public final class CleanupNotes {
  private static final String OBSOLETE = "obsolete-replicas";
  private static final String ABANDONED = "abandoned-disks";

  private final Path nodes;

  /**
   * The disks that a guest left on a failed node.
   *
   * @param guest its identity; empty if the note went to all nodes
   */
  public record Abandoned(String guest, List<String> volumes) {}

  CleanupNotes(Path nodes) {
    this.nodes = nodes;
  }

  private Path file(NodeName node, String kind, VmId vmid) {
    return nodes.resolve(node.value()).resolve(kind).resolve(vmid.toString());
  }

  /** The guests about which the node has a note. */
  public SortedSet<VmId> guests(NodeName node) throws IOException {
    SortedSet<VmId> guests = new TreeSet<>();
    for (String kind : List.of(OBSOLETE, ABANDONED)) {
      guests.addAll(ReplicaCatalogs.ids(nodes.resolve(node.value()).resolve(kind)));
    }
    return guests;
  }

  public boolean exist(NodeName node, VmId vmid) {
    return isObsolete(node, vmid) || Files.exists(file(node, ABANDONED, vmid));
  }

  public void markObsolete(NodeName node, VmId vmid) throws IOException {
    if (Files.isDirectory(nodes.resolve(node.value()))) { // else it was removed from the cluster
      ReplicaCatalogs.replace(file(node, OBSOLETE, vmid), "");
    }
  }

  public boolean isObsolete(NodeName node, VmId vmid) {
    return Files.exists(file(node, OBSOLETE, vmid));
  }

  /** The nodes that have yet to remove a replica of a destroyed guest with this id. */
  public List<NodeName> withObsoleteReplica(VmId vmid) throws IOException {
    return allNodes().stream().filter(node -> isObsolete(node, vmid)).toList();
  }

  private List<NodeName> allNodes() throws IOException {
    try (Stream<Path> all = Files.list(nodes)) {
      return all.flatMap(node -> NodeName.of(String.valueOf(node.getFileName())).stream())
          .sorted()
          .toList();
    }
  }

  public void clearObsolete(NodeName node, VmId vmid) throws IOException {
    Files.deleteIfExists(file(node, OBSOLETE, vmid));
  }

  /** Adds to a note that the node has not read yet. */
  public void markAbandoned(NodeName node, VmId vmid, Abandoned disks) throws IOException {
    if (Files.isDirectory(nodes.resolve(node.value()))) {
      Abandoned earlier = abandoned(node, vmid).orElse(disks);
      List<String> lines = new ArrayList<>();
      lines.add(disks.guest().isEmpty() ? earlier.guest() : disks.guest());
      Stream.of(earlier, disks)
          .flatMap(one -> one.volumes().stream())
          .distinct()
          .forEach(lines::add);
      ReplicaCatalogs.replace(file(node, ABANDONED, vmid), String.join("\n", lines) + "\n");
    }
  }

  /** Notifies all nodes but the guest's own that it no longer references these volumes. */
  public void markStranded(NodeName owner, VmId vmid, List<String> volumes) throws IOException {
    for (NodeName node : allNodes()) {
      if (!node.equals(owner)) {
        markAbandoned(node, vmid, new Abandoned("", volumes));
      }
    }
  }

  public Optional<Abandoned> abandoned(NodeName node, VmId vmid) throws IOException {
    return ReplicaCatalogs.text(file(node, ABANDONED, vmid))
        .map(text ->
            new Abandoned(text.lines().findFirst().orElse(""), text.lines().skip(1).toList()));
  }

  public void clearAbandoned(NodeName node, VmId vmid) throws IOException {
    Files.deleteIfExists(file(node, ABANDONED, vmid));
  }
}
