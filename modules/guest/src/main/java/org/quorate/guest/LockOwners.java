package org.quorate.guest;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.Message;
import org.quorate.model.Upid;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.CurrentTask;

/**
 * Which task of this process has set each guest's {@link ConfigLock}. Tasks end with the process,
 * so nothing is stored.
 */
public final class LockOwners {
  /** The target of a migration unlocks its guest within seconds, or has a journal record. */
  private static final Duration ARRIVAL = Duration.ofMinutes(1);

  private record Owner(String lock, Optional<Upid> task, Thread thread) {
    boolean isAlive() {
      return task.isPresent() && thread.isAlive();
    }
  }

  /** Changed by {@link ConfigStore}, before a lock is written and after it is removed. */
  private static final Map<VmId, Owner> OWNERS = new ConcurrentHashMap<>();

  /** When a guest was first seen with the lock of another node's migration; removed with it. */
  private static final Map<VmId, Long> ARRIVED_NANOS = new ConcurrentHashMap<>();

  private LockOwners() {}

  /** The calling thread is about to write a configuration with this lock. */
  static void set(VmId vmid, String lock) {
    OWNERS.merge(
        vmid,
        new Owner(lock, CurrentTask.upid(), Thread.currentThread()),
        (old, next) -> old.isAlive() && old.lock().equals(lock) ? old : next);
  }

  static void clear(VmId vmid) {
    OWNERS.remove(vmid);
    ARRIVED_NANOS.remove(vmid);
  }

  /** The running task that has set the lock, unless the calling thread has set it. */
  public static Optional<Upid> task(VmId vmid, String lock) {
    return Optional.ofNullable(OWNERS.get(vmid))
        .filter(owner -> owner.lock().equals(lock) && owner.isAlive())
        .filter(owner -> !owner.thread().equals(Thread.currentThread()))
        .flatMap(Owner::task);
  }

  /** What still uses the lock, as a noun phrase; empty if nothing is known to. */
  public static Optional<Message> describe(VmId vmid, String lock) {
    Owner owner = OWNERS.get(vmid);
    if (lock.equals(ConfigLock.MIGRATE) && (owner == null || !owner.lock().equals(lock))) {
      long since = ARRIVED_NANOS.computeIfAbsent(vmid, _ -> System.nanoTime());
      return System.nanoTime() - since < ARRIVAL.toNanos()
          ? Optional.of(
              Message.of("guest.lock.previous-node", "the migration task of its previous node"))
          : Optional.empty();
    }
    return task(vmid, lock).map(Upid::phrase);
  }
}
