package org.quorate.ha.fencing;

import java.util.Set;
import java.util.function.Predicate;
import org.quorate.ha.LockName;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Decides whether storage fencing suffices to recover a lost node's guests. The node may keep
 * running for a while, so the storage must be its only way to do harm: every HA guest on it or
 * migrating to it has all its disks on that storage, and the node is not the master, which must be
 * unique.
 */
public final class StorageFencing {
  private StorageFencing() {}

  /**
   * @param locks the locks that the lost node holds
   * @param inStorage whether all of a guest's disks are on that storage
   */
  public static boolean suffices(
      NodeName lost, ManagerStatus status, Set<LockName> locks, Predicate<ServiceId> inStorage) {
    return !locks.contains(LockName.MANAGER)
        && status.services().entrySet().stream()
            .filter(service ->
                service.getValue().node().equals(lost) || lost.equals(service.getValue().target()))
            .allMatch(service -> inStorage.test(service.getKey()));
  }
}
