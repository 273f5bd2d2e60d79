package org.quorate.ha.daemon;

import java.util.function.Predicate;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * A migration locks, moves and unlocks its guest's configuration. None of these writes needs a
 * round of the LRM, which would compete with the switchover: the end of the job wakes the source,
 * and the master's next order wakes the target.
 */
final class MigrationWrites {
  private MigrationWrites() {}

  /**
   * Whether a changed file of this node is such a configuration, or its temporary file.
   *
   * @param hasJob whether a service has a job on this node that has not ended yet
   */
  static boolean include(
      String path, NodeName self, ManagerStatus status, Predicate<ServiceId> hasJob) {
    return status.services().entrySet().stream()
        .filter(service -> service.getValue().state() == ServiceState.MIGRATE)
        .filter(service -> GuestType.of(service.getKey()).isPresent())
        .filter(service -> path.startsWith(HaFiles.guestPath(service.getKey(), self)))
        .anyMatch(
            service -> self.equals(service.getValue().target()) || hasJob.test(service.getKey()));
  }
}
