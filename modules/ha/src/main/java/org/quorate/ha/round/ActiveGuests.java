package org.quorate.ha.round;

import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Decides which guests the LRM treats as running. */
public final class ActiveGuests {
  private ActiveGuests() {}

  /**
   * A guest that this host may still write for counts as running, so that it is not reported as
   * stopped and the LRM keeps lock and watchdog. The exception is one that is to run on this node:
   * it needs a start, and its state keeps the LRM active anyway.
   *
   * @param attached guests that may still write here, whether they run or not
   * @param status null if it is unreadable
   */
  public static Set<ServiceId> of(
      Set<ServiceId> running,
      Set<ServiceId> attached,
      @Nullable ManagerStatus status,
      NodeName self) {
    Set<ServiceId> active = new TreeSet<>(running);
    for (ServiceId sid : attached) {
      ServiceRecord record = status == null ? null : status.services().get(sid);
      if (record == null || record.state() != ServiceState.STARTED || !record.node().equals(self)) {
        active.add(sid);
      }
    }
    return active;
  }
}
