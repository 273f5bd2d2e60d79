package org.quorate.guest.lxc.lifecycle;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.Ownership;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Finds containers that run here although their configuration is not on this node, as after the
 * file was moved by hand. Another node may run them too.
 */
public record MisplacedContainers(
    ContainerStore store, ContainerProcesses processes, Ownership ownership) {
  /** Each with the node that has its configuration; empty where none has. */
  public SortedMap<VmId, Optional<NodeName>> find() throws IOException {
    SortedMap<VmId, Optional<NodeName>> found = new TreeMap<>();
    SortedSet<VmId> running = new TreeSet<>(processes.running());
    if (!running.isEmpty()) {
      running.removeAll(store.local());
    }
    for (VmId vmid : running) {
      if (isElsewhere(vmid) && processes.isRunning(vmid)) {
        found.put(vmid, Optional.ofNullable(store.everywhere().get(vmid)));
      }
    }
    return found;
  }

  /**
   * Whether the file is certainly not this node's. All files are absent while quorate-clusterfs
   * restarts, hence the check between the reads.
   */
  public boolean isElsewhere(VmId vmid) throws IOException {
    return store.read(vmid).isEmpty() && ownership.isPresent() && store.read(vmid).isEmpty();
  }

  /** Refuses a container that this node neither owns nor runs: what runs here can be stopped. */
  public void requireHere(VmId vmid) throws IOException {
    if (!processes.isRunning(vmid)) {
      store.require(vmid);
    }
  }
}
