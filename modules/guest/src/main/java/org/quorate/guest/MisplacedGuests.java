package org.quorate.guest;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Finds guests that run here although their configuration is not on this node, as after the file
 * was moved by hand while this node was partitioned. Another node may run them too.
 */
public record MisplacedGuests(
    ConfigStore<?> store, Ownership ownership, Started started, Running running) {
  /** Lists at least the guests that run here. */
  @FunctionalInterface
  public interface Started {
    Collection<VmId> list() throws IOException;
  }

  /** Whether a guest runs here, other than as one side of a live migration. */
  @FunctionalInterface
  public interface Running {
    boolean test(VmId vmid) throws IOException;
  }

  /** Each with the node that has its configuration; empty where none has. */
  public SortedMap<VmId, Optional<NodeName>> find() throws IOException {
    SortedMap<VmId, Optional<NodeName>> found = new TreeMap<>();
    SortedSet<VmId> candidates = new TreeSet<>(started.list());
    if (!candidates.isEmpty()) {
      candidates.removeAll(store.localToStop());
    }
    for (VmId vmid : candidates) {
      if (runsWithoutFile(vmid) && isElsewhere(vmid)) {
        found.put(vmid, Optional.ofNullable(store.everywhere().get(vmid)));
      }
    }
    return found;
  }

  /** Whether the guest runs here without a local configuration. */
  public boolean runsWithoutFile(VmId vmid) throws IOException {
    return store.readToStop(vmid).isEmpty() && running.test(vmid);
  }

  /**
   * Whether the file is certainly not this node's. All files are absent while quorate-clusterfs
   * restarts, hence the check between the reads.
   */
  public boolean isElsewhere(VmId vmid) throws IOException {
    return store.readToStop(vmid).isEmpty() && ownership.isPresent() && store.read(vmid).isEmpty();
  }

  /** Refuses a guest that this node neither owns nor runs: what runs here can be stopped here. */
  public void requireHere(VmId vmid) throws IOException {
    if (!running.test(vmid)) {
      store.require(vmid);
    }
  }
}
