package org.quorate.guest.runtime;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.Ownership;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Finds guests that run here although another node owns their configuration, as after the file was
 * moved by hand while this node was partitioned. The other node may run them too.
 */
public final class MisplacedGuests {
  private final VmConfigStore store;
  private final QemuProcesses processes;
  private final MigrationRecords migrationRecords;
  private final Ownership ownership;

  public MisplacedGuests(
      VmConfigStore store,
      QemuProcesses processes,
      MigrationRecords migrationRecords,
      Ownership ownership) {
    this.store = store;
    this.processes = processes;
    this.migrationRecords = migrationRecords;

    this.ownership = ownership;
  }

  /** Each with the node that has its configuration; empty where none has. */
  public SortedMap<VmId, Optional<NodeName>> find() throws IOException {
    SortedMap<VmId, Optional<NodeName>> found = new TreeMap<>();
    SortedSet<VmId> started = new TreeSet<>(processes.started());
    if (!started.isEmpty()) {
      started.removeAll(store.localToStop());
    }
    for (VmId vmid : started) {
      if (runsWithoutFile(vmid) && isElsewhere(vmid)) {
        found.put(vmid, Optional.ofNullable(store.everywhere().get(vmid)));
      }
    }
    return found;
  }

  /** Whether the guest runs here without a local configuration; a migrating guest is exempt. */
  public boolean runsWithoutFile(VmId vmid) throws IOException {
    return store.readToStop(vmid).isEmpty()
        && !migrationRecords.has(vmid)
        && processes.find(vmid).isPresent();
  }

  /**
   * Whether the file is certainly not this node's. All files are absent while quorate-clusterfs
   * restarts, hence the check after the read.
   */
  public boolean isElsewhere(VmId vmid) throws IOException {
    return store.readToStop(vmid).isEmpty() && ownership.isPresent() && store.read(vmid).isEmpty();
  }

  /**
   * Refuses a guest that this node neither owns nor runs. A guest that runs here can always be
   * stopped here, even if its configuration has moved.
   */
  public void requireHere(VmId vmid) throws IOException {
    if (!runsWithoutFile(vmid)) {
      store.require(vmid);
    }
  }
}
