package org.quorate.ha.forecast;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.Step;
import org.quorate.ha.lrm.LrmCommand;
import org.quorate.ha.lrm.LrmMemory;
import org.quorate.ha.lrm.LrmReading;
import org.quorate.ha.status.Displacement;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * A round in which an LRM only refreshed its lock and status. It is repeated as long as nothing but
 * the time and other nodes' services change, such as for the minutes until a lost node's lock
 * expires.
 */
record IdleLrmRound(LrmMemory memory, LrmReading reading, LrmStatus written) {
  static Optional<IdleLrmRound> of(
      LrmMemory before, LrmReading reading, Step.Done<LrmMemory, LrmCommand> done) {
    LrmMemory after = done.memory();
    return done.commands().size() == 2
            && done.commands().getFirst() instanceof LrmCommand.FeedWatchdog
            && done.commands().getLast() instanceof LrmCommand.WriteLrmStatus(LrmStatus status)
            && reading.finished().isEmpty()
            && before.queue().isEmpty()
            && after.queue().isEmpty()
            && after.running().isEmpty()
            && after.idleRounds() == 0
            && after.mode() == before.mode()
            && after.results().equals(before.results())
            // A wait for memory ends by the clock.
            && after.seen().servicesOn(reading.self()).stream()
                .noneMatch(service -> service.getValue().isMarked(Displacement.AWAITS_MEMORY))
        ? Optional.of(new IdleLrmRound(after, reading, status))
        : Optional.empty();
  }

  /** Compares the inputs that vary in a forecast. */
  boolean isRepeatedBy(LrmReading next) {
    ManagerStatus orders = next.managerStatus();
    return orders != null
        && next.finished().isEmpty()
        && next.rechecks() == reading.rechecks()
        && next.waiting().equals(reading.waiting())
        && next.unhealthy().equals(reading.unhealthy())
        && next.runningGuests().equals(reading.runningGuests())
        && hasSameOrders(orders)
        && hasSameConfigs(next.services());
  }

  private boolean hasSameOrders(ManagerStatus orders) {
    ManagerStatus seen = memory.seen();
    NodeName self = reading.self();
    return orders.node(self) == seen.node(self)
        && orders.maintenanceRequests().equals(seen.maintenanceRequests())
        && Objects.equals(orders.disarm(), seen.disarm())
        && orders.unresponsive().equals(seen.unresponsive())
        && (orders.services().equals(seen.services())
            || (orders.active(self) == seen.active(self)
                && orders.servicesOn(self).equals(seen.servicesOn(self))
                && orders.uids().containsAll(memory.results().keySet())));
  }

  private boolean hasSameConfigs(@Nullable Map<ServiceId, ServiceConfig> next) {
    Map<ServiceId, ServiceConfig> last = reading.services();
    return last != null
        && next != null
        && (last.equals(next)
            || memory.seen().servicesOn(reading.self()).stream()
                .map(Map.Entry::getKey)
                .allMatch(sid -> Objects.equals(last.get(sid), next.get(sid))));
  }

  LrmStatus status(LrmReading now) {
    return new LrmStatus(
        written.state(), written.mode(), now.wallSeconds(), written.results(), written.extra());
  }

  boolean isConfirmedBy(Step.Done<LrmMemory, LrmCommand> done, LrmReading now) {
    return of(memory, now, done).filter(real -> real.written().equals(status(now))).isPresent();
  }
}
