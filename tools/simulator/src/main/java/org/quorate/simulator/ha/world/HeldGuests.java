package org.quorate.simulator.ha.world;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.hold.OwnerStamp;
import org.quorate.model.GuestType;
import org.quorate.model.ServiceId;

/**
 * What a host knows and does about its held guests: their records and stamps, their suspended
 * processes, and the storage barrier. All of it outlasts the HA daemon, but not a reboot.
 */
public final class HeldGuests {
  /** A step of a hold that a fault can make fail. */
  public enum Step {
    SUSPEND,
    BLOCK
  }

  /** The state of a guest that has a record. */
  private enum State {
    /** Not suspended yet, or released again. */
    RUNNING,
    /** Its earlier writes may still reach the storage. */
    SUSPENDED,
    DRAINED,
    /** Its queued writes are behind the barrier, and end with its process. */
    BLOCKED_IN_PROCESS,
    /** They are behind the barrier, and only a reset drops them. */
    BLOCKED_IN_KERNEL
  }

  /**
   * A barrier that stalls every user of the host's storage, guests outside HA included.
   *
   * @param drainMs how much longer the guest's drain needed; empty if the storage did not respond
   * @param leftMs until the guest would have been killed
   */
  public record Barrier(ServiceId guest, OptionalLong drainMs, long leftMs) {}

  /** When such a barrier was closed. */
  public final Outages barriers;

  /** The last stamp of each guest that was read under a lease; replaced by the daemon. */
  final Map<ServiceId, OwnerStamp> stamps = new HashMap<>();

  private final World world;
  private final SimNode node;

  /** From the beginning of each hold until its guest has resumed or is proven to have ended. */
  private final Map<ServiceId, State> records = new TreeMap<>();

  /** When each guest was last suspended. */
  private final Map<ServiceId, Long> suspendedMs = new HashMap<>();

  /** The guests whose storage has not responded at some time since their suspension. */
  private final Set<ServiceId> stalled = new HashSet<>();

  private final List<Barrier> closed = new ArrayList<>();

  /** How long a drain takes on a storage that responds; set and reset by a fault. */
  private long drainMs;

  /** Set and reset by a fault; persists across a reboot. */
  private @Nullable Step failing;

  HeldGuests(World world, SimNode node) {
    this.world = world;
    this.node = node;
    this.barriers = new Outages(world.schedule);
  }

  /** Lets each drain take this long. */
  public void slowDrains(long ms) {
    drainMs = ms;
  }

  /** All barriers so far, the oldest first. */
  public List<Barrier> closedBarriers() {
    return Collections.unmodifiableList(closed);
  }

  /** Whether the guest's writes have drained, and the check of its disks would block. */
  public boolean awaitsDisks(ServiceId guest) {
    return state(guest) == State.DRAINED && node.attached.isHeld(guest);
  }

  /** Whether the guest is suspended, and the LRM leaves it alone. */
  public boolean isLeftAlone(ServiceId guest) {
    return isSuspended(guest)
        && node.process() instanceof HaProcess process
        && process.holds.guests().contains(guest);
  }

  /** Whether the storage is taking the guest's writes. */
  boolean isDraining(ServiceId guest) {
    return state(guest) == State.SUSPENDED && !node.attached.isHeld(guest);
  }

  private long drainLeftMs(ServiceId guest) {
    return suspendedMs.getOrDefault(guest, 0L) + drainMs - node.nowMs();
  }

  /** Lets that step fail; null for none. */
  public void fail(@Nullable Step step) {
    failing = step;
  }

  /** Whether a fault may keep a hold from being proven. */
  public boolean mayFail() {
    return failing != null || node.attached.isHanging();
  }

  /** The guests that have a record. */
  Set<ServiceId> guests() {
    return Collections.unmodifiableSet(records.keySet());
  }

  public boolean hasStamp(ServiceId guest) {
    return stamps.containsKey(guest);
  }

  private State state(ServiceId guest) {
    return records.getOrDefault(guest, State.RUNNING);
  }

  public boolean isSuspended(ServiceId guest) {
    return state(guest) != State.RUNNING;
  }

  /** Whether no write of the guest can leave this host. */
  boolean isProven(ServiceId guest) {
    return isSuspended(guest) && state(guest) != State.SUSPENDED;
  }

  /** Whether the barrier holds writes that would outlive the guest's processes. */
  public boolean hasQueuedWrites(ServiceId guest) {
    return state(guest) == State.BLOCKED_IN_KERNEL;
  }

  void begin(ServiceId guest) {
    records.putIfAbsent(guest, State.RUNNING);
  }

  void suspend(ServiceId guest) {
    if (failing != Step.SUSPEND && records.replace(guest, State.RUNNING, State.SUSPENDED)) {
      suspendedMs.put(guest, node.nowMs());
      stalled.remove(guest);
    }
  }

  /** Has no effect while the storage does not respond. */
  void drain(ServiceId guest) {
    if (node.attached.isHeld(guest)) {
      stalled.add(guest);
    } else if (drainLeftMs(guest) <= 0) {
      prove(guest, State.DRAINED, "have drained");
    }
  }

  /**
   * A volume that hangs although its storage responds has no route that could be blocked.
   *
   * @param leftMs until the usual time of the kill
   */
  void block(ServiceId guest, long leftMs) {
    boolean queued = node.attached.isQueuing() || barriers.isPresent() || drainLeftMs(guest) > 0;
    if (failing != Step.BLOCK
        && state(guest) == State.SUSPENDED
        && (queued || node.lacksStorage())) {
      boolean inKernel = queued || GuestType.CONTAINER.matches(guest) || node.isStuck(guest);
      prove(guest, inKernel ? State.BLOCKED_IN_KERNEL : State.BLOCKED_IN_PROCESS, "are blocked");
      if (hasQueuedWrites(guest)) {
        barriers.set(guest, true);
        OptionalLong needed =
            stalled.contains(guest) ? OptionalLong.empty() : OptionalLong.of(drainLeftMs(guest));
        closed.add(new Barrier(guest, needed, leftMs));
      }
    }
  }

  private void prove(ServiceId guest, State proof, String how) {
    if (node.running.contains(guest) && records.replace(guest, State.SUSPENDED, proof)) {
      world.tell(() -> guest + " is held on " + node.name + ", and its writes " + how);
      world.storage.revoke(guest, node.name);
    }
  }

  /** Lets the guest continue, or only its queued writes if it has ended. */
  void release(ServiceId guest) {
    boolean alive = node.running.contains(guest);
    if (alive ? isSuspended(guest) : hasQueuedWrites(guest)) {
      world.tell(() -> guest + (alive ? " resumes on " : " is unblocked on ") + node.name);
      world.witnesses.released(world, node, guest, suspendedMs.getOrDefault(guest, 0L));
      if (isProven(guest)) {
        world.storage.grant(guest, node.name);
      }
      if (!alive) {
        node.attached.processesEnded(guest);
      }
    }
    records.replace(guest, State.RUNNING);
    barriers.set(guest, false);
    node.facilities.disturbed();
  }

  void end(ServiceId guest) {
    records.remove(guest);
    barriers.set(guest, false);
  }

  void powerLost() {
    List.copyOf(records.keySet()).forEach(this::end);
    stamps.clear();
  }
}
