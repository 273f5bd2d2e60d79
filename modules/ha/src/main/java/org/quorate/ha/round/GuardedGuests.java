package org.quorate.ha.round;

import java.util.Set;
import java.util.TreeSet;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Decides which guests a node holds or stops when its lease ends. No other guest is covered by that
 * lease. The list is recorded before the LRM's round, and so before anything is started or
 * reported.
 */
public final class GuardedGuests {
  private GuardedGuests() {}

  /**
   * @param present the HA guests that run on this node, or are arriving there
   */
  public static Set<ServiceId> of(Set<ServiceId> present, ManagerStatus status, NodeName self) {
    Set<ServiceId> own = new TreeSet<>(present);
    status
        .services()
        .forEach((sid, service) -> {
          // An incoming guest is recorded before it arrives: its migration waits for that.
          if (service.node().equals(self) || self.equals(service.target())) {
            own.add(sid);
          }
        });
    return own;
  }
}
