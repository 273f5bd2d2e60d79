package org.quorate.linux.kernel;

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

  private final Epoll epoll = new Epoll();

  /** Whether the thread runs. The next subscriber replaces one that has failed. */
  private boolean running;

  private ChangeEvents() {}

  private synchronized void start() throws KernelException {
    if (running) {
      return;
    }
    epoll.watch(inotify.descriptor());
    Thread.ofPlatform().daemon().name("change-events").start(this::deliver);
    running = true;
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
      epoll.watchOnce(socket);
      sockets.put(socket, subscriber);
      return true;
    } catch (KernelException unavailable) {
      return false;
    }
  }

  private void deliver() {
    try {
      while (true) {
        epoll.next(-1).ifPresent(this::readable);
      }
    } catch (KernelException failed) {
      // The subscribers are woken, and start another thread.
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
    paths.forEach((subscriber, sources) -> {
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
