package org.quorate.guest.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.LockOwners;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.firewall.FilteredPorts;
import org.quorate.guest.restore.RestoredRules;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.PendingOperation;

/** The operations that must end, or be recovered, before a guest starts unattended. */
public final class UnfinishedOperations {
  private UnfinishedOperations() {}

  /** These operations as obstacles, followed by the others. */
  public static List<StartObstacle> before(
      List<StartObstacle> others, Journal journal, VmId vmid, GuestConfig config)
      throws IOException {
    return Stream.concat(of(journal, vmid, config).stream(), others.stream()).toList();
  }

  /** These operations as obstacles. */
  public static List<StartObstacle> of(Journal journal, VmId vmid, GuestConfig config)
      throws IOException {
    List<StartObstacle> found = new ArrayList<>();
    Optional<String> lock = config.get("lock").filter(_ -> !ConfigLock.isHibernated(config));
    if (lock.isPresent() && mayUnlock(journal, vmid)) {
      found.add(
          obstacle(
              "lock", Message.of("start.unfinished.lock", "it is locked ({lock})", lock.get())));
    }
    if (ReassignmentRecord.isPendingFor(journal, vmid)) {
      found.add(
          obstacle(
              "reassign",
              Message.of(
                  "start.unfinished.reassignment", "the reassignment of a disk has not finished")));
    }
    if (!FilteredPorts.of(config.type(), vmid, config.values()).isEmpty()
        && RestoredRules.isPendingFor(journal, vmid)) {
      found.add(
          obstacle(
              "restore",
              Message.of(
                  "start.unfinished.rules", "the restore of its firewall rules has not finished")));
    }
    return found;
  }

  /** As {@link GuestDriver#lockedBy}. A recovery counts until it has failed. */
  public static Optional<Message> live(
      Journal journal, GuestLocker locker, ConfigStore<?> store, VmId vmid) throws IOException {
    Optional<String> lock = store.read(vmid).flatMap(config -> config.get("lock"));
    Optional<Message> task =
        lock.flatMap(name -> LockOwners.describe(vmid, name))
            .or(() -> locker.busyWith(vmid).map(Upid::phrase));
    if (task.isPresent() || lock.isEmpty()) {
      return task;
    }
    return journal.pending().stream()
        .filter(pending -> pending.lastError().isEmpty())
        .map(PendingOperation::operation)
        .filter(operation -> !operation.kind().equals(PendingRestart.KIND))
        .filter(operation -> operation.mainSubject().equals(vmid.toString()))
        .findFirst()
        .map(operation ->
            Message.of(
                "guest.locking-operation",
                "the operation {id} (see 'quorate operations')",
                operation.id()));
  }

  /** A lock that only an administrator removes is no obstacle: the start reports it. */
  private static boolean mayUnlock(Journal journal, VmId vmid) throws IOException {
    return !journal.isDetectionComplete()
        || journal.pending().stream()
            .map(PendingOperation::operation)
            .filter(operation -> !operation.kind().equals(PendingRestart.KIND))
            .anyMatch(operation -> operation.mainSubject().equals(vmid.toString()));
  }

  private static StartObstacle obstacle(String name, Message text) {
    return new StartObstacle(
        StartObstacle.Kind.OPERATION,
        name,
        Message.of("start.unfinished", "{reason}, see 'quorate operations'", text));
  }
}
