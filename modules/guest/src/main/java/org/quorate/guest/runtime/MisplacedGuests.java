package org.quorate.guest.runtime;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.Ownership;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Guests that run here while their configuration says that they are another node's: after somebody
 * moved the file by hand, for example while this node was cut off. The other node may run them too.
 */
public final class MisplacedGuests {
  private final ConfigStore store;
  private final QemuProcesses processes;
  private final MigrationRecords migrationRecords;
  private final Ownership ownership;

  public MisplacedGuests(
      ConfigStore store,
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
      started.removeAll(store.local());
    }
    for (VmId vmid : started) {
      if (runsWithoutFile(vmid) && isElsewhere(vmid)) {
        found.put(vmid, Optional.ofNullable(store.everywhere().get(vmid)));
      }
    }
    return found;
  }

  /** Whether it runs here and no configuration says so; one that is moving has its reasons. */
  public boolean runsWithoutFile(VmId vmid) throws IOException {
    return store.read(vmid).isEmpty()
        && !migrationRecords.has(vmid)
        && processes.find(vmid).isPresent();
  }

  /**
   * Whether the file surely is not this node's. While quorate-clusterfs restarts no file is there
   * at all, hence the look after the reading.
   */
  public boolean isElsewhere(VmId vmid) throws IOException {
    return store.read(vmid).isEmpty() && ownership.isPresent() && store.read(vmid).isEmpty();
  }

  /**
   * Refuses a guest that is neither this node's nor runs here. What runs here can always be ended
   * here, also when its configuration moved away.
   */
  public void requireHere(VmId vmid) throws IOException {
    if (!runsWithoutFile(vmid)) {
      store.require(vmid);
    }
  }
}
