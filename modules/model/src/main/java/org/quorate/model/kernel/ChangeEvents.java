package org.quorate.model.kernel;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Delivers the kernel's events to each {@link ChangeWatch} of this process, with one thread and one
 * inotify instance. Sources: inotify(7), epoll(7).
 */
final class ChangeEvents {
  private static final KernelCall CREATE = new KernelCall("epoll_create1");
  private static final KernelCall CONTROL = new KernelCall("epoll_ctl");
  private static final KernelCall WAIT = new KernelCall("epoll_wait");
  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLL_CTL_MOD = 3;
  private static final int EPOLLIN = 1;
  private static final int EPOLLONESHOT = 1 << 30;
  private static final int EINTR = 4;

  /** Within the user data of a struct epoll_event, whether the architecture packs it or not. */
  private static final int DATA_OFFSET = 8;

  static final ChangeEvents SHARED = new ChangeEvents();

  /**
   * An inotify watch.
   *
   * @param entry the only name that matters; empty if all do
   */
  record Source(int watch, String entry) {}

  private final DirectoryWatch inotify = new DirectoryWatch();

  // What each subscriber has last asked for; guarded by this object.
  private final Map<ChangeWatch, Set<Source>> paths = new HashMap<>();
  private final Map<Integer, ChangeWatch> sockets = new HashMap<>();

  /** Negative until the kernel has granted it; never closed. */
  private int epoll = -1;

  /** Whether the thread runs. The next subscriber replaces one that has failed. */
  private boolean running;

  private ChangeEvents() {}

  private synchronized void start() throws KernelException {
    if (running) {
      return;
    }
    if (epoll < 0) {
      epoll = CREATE.require("create an epoll instance", PathHandle.O_CLOEXEC);
    }
    arm(inotify.descriptor(), EPOLLIN);
    Thread.ofPlatform().daemon().name("change-events").start(this::deliver);
    running = true;
  }

  private void arm(int descriptor, int events) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment event = arena.allocate(JAVA_LONG, 2);
      event.set(JAVA_INT, 0, events);
      event.set(JAVA_INT, DATA_OFFSET, descriptor);
      if (CONTROL.invoke(epoll, EPOLL_CTL_MOD, descriptor, event.address()) < 0) {
        CONTROL.require("watch a descriptor", epoll, EPOLL_CTL_ADD, descriptor, event.address());
      }
    }
  }

  /** Watches a path, or its nearest existing ancestor. Holds no lock, since a disk may hang. */
  Source watch(Path path) throws KernelException {
    start();
    String entry = "";
    int watch = -KernelException.ENOENT;
    for (Path at = path; at != null && watch == -KernelException.ENOENT; at = at.getParent()) {
      watch = inotify.watch(at, DirectoryWatch.ENTRIES);
      if (watch == -KernelException.ENOTDIR) {
        watch = inotify.watch(at, DirectoryWatch.CONTENT);
      }
      if (watch >= 0) {
        return new Source(watch, entry);
      }
      entry = String.valueOf(at.getFileName());
    }
    throw new KernelException("watch " + path, -watch);
  }

  /** Replaces a subscriber's sources, and returns whether they were different. */
  synchronized boolean subscribe(ChangeWatch subscriber, Set<Source> sources) {
    Set<Source> before = Objects.requireNonNullElse(paths.put(subscriber, sources), Set.of());
    if (subscriber.isClosed()) {
      paths.remove(subscriber);
      sockets.values().remove(subscriber);
      removeUnused(sources);
    }
    if (before.equals(sources)) {
      return false;
    }
    removeUnused(before);
    return true;
  }

  private void removeUnused(Set<Source> sources) {
    Set<Integer> watches = new HashSet<>();
    sources.forEach(source -> watches.add(source.watch()));
    paths.values().forEach(used -> used.forEach(source -> watches.remove(source.watch())));
    watches.forEach(inotify::remove);
  }

  /** Returns whether the subscriber will be signalled when the socket is readable. */
  synchronized boolean subscribeOnce(ChangeWatch subscriber, int socket) {
    sockets.values().remove(subscriber);
    try {
      start();
      arm(socket, EPOLLIN | EPOLLONESHOT);
      sockets.put(socket, subscriber);
      return true;
    } catch (KernelException unavailable) {
      return false;
    }
  }

  private void deliver() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment event = arena.allocate(JAVA_LONG, 2);
      int ready;
      do {
        ready = WAIT.invoke(epoll, event.address(), 1, -1);
        if (ready > 0) {
          readable(event.get(JAVA_INT, DATA_OFFSET));
        }
      } while (ready >= 0 || ready == -EINTR);
    } finally {
      ended();
    }
  }

  private synchronized void readable(int descriptor) {
    ChangeWatch subscriber = sockets.remove(descriptor);
    if (subscriber != null) {
      subscriber.signal();
    } else if (!inotify.drainEntries(this::changed)) {
      paths.keySet().forEach(ChangeWatch::signal);
    }
  }

  private void changed(String entry, int watch) {
    paths.forEach(
        (subscriber, sources) -> {
          for (Source source : sources) {
            if (source.watch() == watch
                && (entry.isEmpty() || source.entry().isEmpty() || source.entry().equals(entry))) {
              subscriber.signal();
            }
          }
        });
  }

  private synchronized void ended() {
    running = false;
    paths.keySet().forEach(ChangeWatch::signal);
    sockets.values().forEach(ChangeWatch::signal);
  }
}
