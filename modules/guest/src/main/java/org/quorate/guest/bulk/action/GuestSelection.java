package org.quorate.guest.bulk.action;

import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.model.VmId;

/**
 * A selection of a node's guests.
 *
 * @param named only these; empty for all of the node's
 * @param anyway also start those without {@code onboot}
 * @param workers the number of parallel guests; 0 for datacenter.cfg's {@code max_workers}
 */
public record GuestSelection(SortedSet<VmId> named, boolean anyway, int workers) {
  public static final GuestSelection ALL = new GuestSelection(new TreeSet<>(), false, 0);

  public GuestSelection {
    named = new TreeSet<>(named);
  }

  public boolean everything() {
    return named.isEmpty();
  }

  public boolean has(VmId vmid) {
    return everything() || named.contains(vmid);
  }
}
