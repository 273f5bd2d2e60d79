package org.quorate.ha.fencing;

import java.util.Set;
import java.util.function.Predicate;
import org.quorate.ha.LockName;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Whether a lost node's guests are free when a storage refuses the node. It may go on for a while,
 * so that must be all it can do harm with: every guest of the HA manager that is there, or on its
 * way there, has all its disks in that storage, and the node is not the manager, of which there
 * must be one only.
 */
public final class StorageFencing {
  private StorageFencing() {}

  /**
   * @param locks that the lost node holds
   * @param inStorage whether all of a guest's disks are there
   */
  public static boolean suffices(
      NodeName lost, ManagerStatus status, Set<LockName> locks, Predicate<ServiceId> inStorage) {
    return !locks.contains(LockName.MANAGER)
        && status.services().entrySet().stream()
            .filter(
                service ->
                    service.getValue().node().equals(lost)
                        || lost.equals(service.getValue().target()))
            .allMatch(service -> inStorage.test(service.getKey()));
  }
}
