package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.quorate.linux.kernel.PathHandle;

/**
 * The threads, descriptors and child processes of an instrumented daemon, and what SIGKILL does to
 * them. A thread belongs to the daemon of the thread that created it.
 *
 * <p>After the kill, every call with an effect outside the process throws {@link Killed}. So {@code
 * finally} blocks release the locks in memory, which the next daemon shares, and do nothing else.
 */
final class DaemonProcess {
  /** Unwinds a thread of a dead daemon. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    Killed() {
      super("the daemon was killed", null, false, false);
    }
  }

  /** Work that returns a value. */
  interface Work<T, E extends Exception> {
    T run() throws E;
  }

  private static final InheritableThreadLocal<DaemonProcess> CURRENT =
      new InheritableThreadLocal<>();

  /** The threads of the product's static pools, which serve all daemons. */
  private static final Set<String> SHARED_THREADS = Set.of("bound-processes", "child-process");

  private final String host;
  private final Consumer<String> points;
  private final Supplier<Duration> clockError;
  private final Predicate<String> lockTimeouts;
  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final Set<AutoCloseable> resources = ConcurrentHashMap.newKeySet();

  /** The programs whose end the daemon has not seen yet. */
  private final Map<Process, String> programs = new ConcurrentHashMap<>();

  private volatile boolean dead;

  /**
   * @param host unique on this machine
   * @param points is told each kill point, and may kill the daemon
   * @param lockTimeouts whether the wait for the cluster lock of that name times out
   */
  DaemonProcess(
      String host,
      Consumer<String> points,
      Supplier<Duration> clockError,
      Predicate<String> lockTimeouts) {
    this.clockError = clockError;
    this.lockTimeouts = lockTimeouts;
    this.host = host;
    this.points = points;
  }

  /** One without kill points or faults. */
  DaemonProcess(String host) {
    this(host, _ -> {}, () -> Duration.ZERO, _ -> false);
  }

  static Optional<DaemonProcess> current() {
    return SHARED_THREADS.contains(Thread.currentThread().getName())
        ? Optional.empty()
        : Optional.ofNullable(CURRENT.get());
  }

  /** Runs the test's own work on a thread that may be a daemon's. */
  static <T, E extends Exception> T outside(Work<T, E> work) throws E {
    return runAs(null, work);
  }

  <T, E extends Exception> T inside(Work<T, E> work) throws E {
    try {
      return runAs(this, work);
    } finally {
      threads.remove(Thread.currentThread());
    }
  }

  private static <T, E extends Exception> T runAs(DaemonProcess daemon, Work<T, E> work) throws E {
    DaemonProcess previous = CURRENT.get();
    CURRENT.set(daemon);
    try {
      return work.run();
    } finally {
      CURRENT.set(previous);
    }
  }

  String host() {
    return host;
  }

  Duration clockError() {
    return clockError.get();
  }

  boolean timesOut(String lock) {
    return lockTimeouts.test(lock);
  }

  boolean isDead() {
    return dead;
  }

  void requireAlive() {
    threads.add(Thread.currentThread());
    if (dead && !initializesClass()) {
      Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
      throw new Killed();
    }
  }

  /** A class whose initializer fails would be unusable for all later daemons. */
  private static boolean initializesClass() {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("<clinit>")));
  }

  void point(String name) {
    requireAlive();
    points.accept(name);
    requireAlive();
  }

  void started(Process program, String name) {
    programs.put(program, name);
  }

  void ended(Process program) {
    Optional.ofNullable(programs.remove(program)).ifPresent(name -> point("run:" + name));
  }

  void closeAtDeath(AutoCloseable resource) {
    resources.add(resource);
    if (dead) {
      close(resource);
      requireAlive();
    }
  }

  void kill() {
    dead = true;
    // The number of a raw descriptor could be reused under a system call that is about to begin.
    resources.stream().filter(one -> !(one instanceof PathHandle)).forEach(this::close);
    threads.forEach(Thread::interrupt);
  }

  /** Waits for the calls that had begun before the kill, and closes the remaining descriptors. */
  void awaitEnd(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    while (threads.stream().anyMatch(one -> one.getState() == Thread.State.RUNNABLE)
        && System.nanoTime() < end) {
      Thread.sleep(5);
    }
    resources.forEach(this::close);
    threads.clear();
  }

  private void close(AutoCloseable resource) {
    resources.remove(resource);
    try {
      resource.close();
    } catch (Exception unreported) {
      // The descriptor is gone whatever the result.
    }
  }
}
