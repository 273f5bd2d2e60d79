package org.quorate.api.bulk;

import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.model.VmId;

/**
 * Which guests of a node are meant.
 *
 * @param named these only; empty for all of the node's
 * @param anyway also those without {@code onboot} are started
 * @param workers guests at a time; 0 for datacenter.cfg's {@code max_workers}
 */
public record Selection(SortedSet<VmId> named, boolean anyway, int workers) {
  public static final Selection ALL = new Selection(new TreeSet<>(), false, 0);

  public Selection {
    named = new TreeSet<>(named);
  }

  boolean everything() {
    return named.isEmpty();
  }

  boolean has(VmId vmid) {
    return everything() || named.contains(vmid);
  }
}
