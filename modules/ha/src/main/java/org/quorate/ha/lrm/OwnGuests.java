package org.quorate.ha.lrm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.ServiceId;

/**
 * This node's guests that may need the watchdog although their services are not active. The
 * scenarios of Proxmox VE have none: see {@link LrmReading#armsFirst}.
 */
record OwnGuests(LrmReading reading, ManagerStatus status) {
  boolean anyFrozen() {
    return in(state -> state == ServiceState.FREEZE).findAny().isPresent();
  }

  /** While the resources are unreadable, any frozen guest may run. */
  boolean mayRunFrozen() {
    return reading.services() == null ? anyFrozen() : runs(state -> state == ServiceState.FREEZE);
  }

  /** Includes a guest that should be stopped, but was started while HA was disarmed. */
  boolean runsUnfrozen() {
    return runs(state -> state != ServiceState.FREEZE);
  }

  /** Whether a guest runs that the master takes for stopped, and would recover with its node. */
  boolean runsWithoutOrder() {
    return status.disarm() == null
        && runs(state -> state == ServiceState.STOPPED || state == ServiceState.REQUEST_START);
  }

  /**
   * The uids of the services of which the master cannot know that this node has seen them.
   *
   * @param reported the uids that have a result
   */
  List<String> unacknowledged(Set<String> reported) {
    if (!reading.armsFirst()) {
      return List.of();
    }
    return status.servicesOn(reading.self()).stream()
        .map(Map.Entry::getValue)
        .filter(service -> !service.isGuarded() && !reported.contains(service.uid()))
        .map(ServiceRecord::uid)
        .toList();
  }

  private boolean runs(Predicate<ServiceState> states) {
    return in(states).anyMatch(reading.runningGuests()::contains);
  }

  private Stream<ServiceId> in(Predicate<ServiceState> states) {
    if (!reading.armsFirst()) {
      return Stream.empty();
    }
    return status.servicesOn(reading.self()).stream()
        .filter(service -> states.test(service.getValue().state()))
        .map(Map.Entry::getKey);
  }
}
