package org.quorate.guest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.model.VmId;
import org.quorate.model.process.GuestLockFiles;

/**
 * Serializes the operations on a guest on this node. A lock file also excludes other processes,
 * such as a daemon that is still exiting while its successor starts; the kernel releases the lock
 * if its owner dies.
 */
public final class GuestLocks {
  private static final Duration POLL = Duration.ofMillis(20);

  /** A JVM cannot hold a file lock twice, so threads are serialized here first. */
  private static final Map<Path, ReentrantLock> TURNS = new ConcurrentHashMap<>();

  /** The names of the threads that hold locks. */
  private static final Map<Path, String> HOLDERS = new ConcurrentHashMap<>();

  private final Path directory;
  private final Predicate<VmId> withheld;

  /** A held lock. */
  public interface Held extends AutoCloseable {
    @Override
    void close();
  }

  public GuestLocks(Path directory) {
    this(directory, _ -> false);
  }

  /**
   * @param withheld the guests whose lock only a stop gets: see {@link HeldGuests}
   */
  public GuestLocks(Path directory, Predicate<VmId> withheld) {
    this.withheld = withheld;
    this.directory = directory.toAbsolutePath();
  }

  private Path file(VmId vmid) {
    return GuestLockFiles.of(directory, vmid);
  }

  /** The name of the thread that holds the guest's lock, as far as this process knows. */
  public Optional<String> holder(VmId vmid) {
    return Optional.ofNullable(HOLDERS.get(file(vmid)));
  }

  /**
   * Waits for the guest's lock, which is not reentrant.
   *
   * @return null if another operation is still running at the timeout, or HA holds the guest
   */
  public @Nullable Held take(VmId vmid, Duration limit) throws IOException, InterruptedException {
    Held lock = withheld.test(vmid) ? null : takeToStop(vmid, limit);
    if (lock != null && withheld.test(vmid)) {
      lock.close();
      return null;
    }
    return lock;
  }

  /** As {@link #take}, also for a guest that HA holds. */
  @Nullable Held takeToStop(VmId vmid, Duration limit) throws IOException, InterruptedException {
    Files.createDirectories(directory);
    Path file = file(vmid);
    ReentrantLock turn = TURNS.computeIfAbsent(file, path -> new ReentrantLock());
    long end = System.nanoTime() + limit.toNanos();
    if (!turn.tryLock(limit.toNanos(), TimeUnit.NANOSECONDS)) {
      return null;
    }
    FileChannel channel = null;
    boolean held = false;
    try {
      channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = channel.tryLock();
      while (lock == null && System.nanoTime() - end < 0) {
        Thread.sleep(POLL);
        lock = channel.tryLock();
      }
      held = lock != null;
      if (!held) {
        return null;
      }
      HOLDERS.put(file, Thread.currentThread().getName());
      FileChannel open = channel;
      return () -> {
        HOLDERS.remove(file);
        release(open, turn);
      };
    } finally {
      if (!held) {
        if (channel != null) {
          channel.close();
        }
        turn.unlock();
      }
    }
  }

  private static void release(FileChannel channel, ReentrantLock turn) {
    try {
      channel.close();
    } catch (IOException closed) {
      throw new UncheckedIOException("cannot release a guest's lock", closed);
    } finally {
      turn.unlock();
    }
  }
}
