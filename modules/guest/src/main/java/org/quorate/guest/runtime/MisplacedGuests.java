package org.quorate.guest.runtime;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.guest.Ownership;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Guests that run here while their configuration says that they are another node's: after somebody
 * moved the file by hand, for example while this node was cut off. The other node may run them too.
 */
public final class MisplacedGuests {
  private final Workplace at;
  private final Ownership ownership;

  public MisplacedGuests(Workplace at, Ownership ownership) {
    this.at = at;
    this.ownership = ownership;
  }

  /** Each with the node that has its configuration; empty where none has. */
  public SortedMap<VmId, Optional<NodeName>> find() throws IOException {
    SortedMap<VmId, Optional<NodeName>> found = new TreeMap<>();
    SortedSet<VmId> started = new TreeSet<>(at.started());
    if (!started.isEmpty()) {
      started.removeAll(at.store().local());
    }
    for (VmId vmid : started) {
      if (runsWithoutFile(vmid) && isElsewhere(vmid)) {
        found.put(vmid, Optional.ofNullable(at.store().everywhere().get(vmid)));
      }
    }
    return found;
  }

  /** Whether it runs here and no configuration says so; one that is moving has its reasons. */
  public boolean runsWithoutFile(VmId vmid) throws IOException {
    return at.store().read(vmid).isEmpty() && !at.marks().has(vmid) && at.process(vmid).isPresent();
  }

  /**
   * Whether the file surely is not this node's. While quorate-clusterfs restarts no file is there
   * at all, hence the look after the reading.
   */
  public boolean isElsewhere(VmId vmid) throws IOException {
    return at.store().read(vmid).isEmpty()
        && ownership.isPresent()
        && at.store().read(vmid).isEmpty();
  }
}
