package org.quorate.simulator.ha.world;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;

/**
 * The volumes of a node's guests whose processes have ended. The host's page cache writes to a
 * container's until they are released, which begins at once and hangs while their storage does. A
 * VM's get the requests that were queued on a stalled path, when that returns.
 */
final class AttachedVolumes {
  private static final int RELEASE_MIN_MS = 20;
  private static final int RELEASE_MAX_MS = 3_000;
  private static final long RETRY_MS = 500;

  private final World world;
  private final SimNode node;

  /** Added when a guest's processes end; removed by its release, or a power loss. */
  private final Set<ServiceId> guests = new TreeSet<>();

  /** Set and reset by a fault; persists across a reboot. */
  private boolean hanging;

  /** Whether the storage path is stalled; set and reset by a fault. */
  private boolean queuing;

  AttachedVolumes(World world, SimNode node) {
    this.world = world;
    this.node = node;
  }

  Set<ServiceId> guests() {
    return Collections.unmodifiableSet(guests);
  }

  /** Those that the daemons know of. */
  Set<ServiceId> known() {
    return world.brokenRules.seesQueuedWrites()
        ? guests()
        : guests.stream().filter(GuestType.CONTAINER::matches).collect(Collectors.toSet());
  }

  void setQueuing(boolean now) {
    queuing = now;
  }

  boolean isQueuing() {
    return queuing;
  }

  /** Whether a release of this guest's volumes would hang. */
  boolean isHeld(ServiceId guest) {
    return queuing
        || node.lacksStorage()
        || node.held.barriers.isPresent()
        || hanging && GuestType.CONTAINER.matches(guest);
  }

  void setHanging(boolean now) {
    hanging = now;
  }

  boolean isHanging() {
    return hanging;
  }

  void processesEnded(ServiceId guest) {
    String writer = GuestType.CONTAINER.matches(guest) ? "page cache" : "request queue";
    world.tell(() ->
        "%s has no processes on %s, but its %s writes on".formatted(guest, node.name, writer));
    guests.add(guest);
    releaseAfter(world.between(RELEASE_MIN_MS, RELEASE_MAX_MS), guest, node.boots());
  }

  private void releaseAfter(long delayMs, ServiceId guest, long boot) {
    world.schedule.after(
        delayMs,
        () -> {
          if (node.boots() != boot) {
            return;
          }
          if (isHeld(guest)) {
            releaseAfter(RETRY_MS, guest, boot);
          } else {
            release(guest);
          }
        });
  }

  void powerLost() {
    List.copyOf(guests).forEach(this::release);
  }

  private void release(ServiceId guest) {
    guests.remove(guest);
    world.storage.close(guest, node.name);
  }
}
