package org.quorate.simulator.ha.world;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.model.ServiceId;

/**
 * The volumes of a node's containers whose processes have ended. The host's page cache writes to
 * them until they are released, which begins at once and hangs while their storage does.
 */
final class AttachedVolumes {
  private static final int RELEASE_MIN_MS = 20;
  private static final int RELEASE_MAX_MS = 3_000;
  private static final long RETRY_MS = 500;

  private final World world;
  private final SimNode node;

  /** Added when a container's processes end; removed by its release, or a power loss. */
  private final Set<ServiceId> guests = new TreeSet<>();

  /** Set and reset by a fault; persists across a reboot. */
  private boolean hanging;

  AttachedVolumes(World world, SimNode node) {
    this.world = world;
    this.node = node;
  }

  Set<ServiceId> guests() {
    return Collections.unmodifiableSet(guests);
  }

  void setHanging(boolean now) {
    hanging = now;
  }

  boolean isHanging() {
    return hanging;
  }

  void processesEnded(ServiceId guest) {
    world.tell(
        () -> guest + " has no processes on " + node.name + ", but its page cache writes on");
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
          if (hanging || node.lacksStorage()) {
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
