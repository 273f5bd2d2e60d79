package org.quorate.guest.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.StartObstacle;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;

/** The operations that must end, or be recovered, before a guest starts unattended. */
public final class UnfinishedOperations {
  private UnfinishedOperations() {}

  /** These operations as obstacles, followed by the others. */
  public static List<StartObstacle> before(
      List<StartObstacle> others, Journal journal, VmId vmid, GuestConfig config)
      throws IOException {
    List<StartObstacle> found = new ArrayList<>();
    config
        .get("lock")
        .filter(_ -> !ConfigLock.isHibernated(config))
        .ifPresent(lock -> found.add(obstacle("lock", "it is locked (" + lock + ")")));
    if (ReassignmentRecord.isPendingFor(journal, vmid)) {
      found.add(obstacle("reassign", "the reassignment of a disk has not finished"));
    }
    found.addAll(others);
    return found;
  }

  private static StartObstacle obstacle(String name, String text) {
    return new StartObstacle(
        StartObstacle.Kind.OPERATION, name, text + ", see 'quorate operations'");
  }
}
