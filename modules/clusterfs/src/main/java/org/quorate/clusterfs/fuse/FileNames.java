package org.quorate.clusterfs.fuse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;
import org.quorate.clusterfs.tree.Path;

/**
 * Lets the kernel cache the name of a file that is read again and again, for a short lease, and
 * keeps such a name from being used once the file is gone.
 *
 * <p>A name cannot be taken back safely (see {@link KernelCache}). Usually it need not be: the
 * kernel requests the attributes of a removed file, gets ESTALE and looks the name up again. That
 * fails in two cases. While the file is open, the same request may come from fstat(2), which must
 * succeed. And if a directory has taken the name, the kernel refuses to enter it without any
 * request. The name then <em>blocks</em> its directory: the kernel checks a directory's permissions
 * before it uses a name in it, and that request waits until the file is closed or the lease ends.
 */
final class FileNames {
  /** Also the longest interval between two lookups that earns a lease. */
  static final Duration LEASE = Duration.ofMillis(100);

  /** The kernel counts in ticks of up to 10 ms, and rounds up at both ends. */
  static final Duration SLACK = Duration.ofMillis(50);

  /**
   * A lease starts when the thread that asked runs again, which its next request proves. One that
   * sends none is taken to have run within this time.
   */
  static final Duration START_MAX = Duration.ofSeconds(1);

  private static final class Name {
    /** When it was last looked up, in nanoseconds. */
    long lookedUp;

    /** After this time the kernel no longer uses the name. */
    long end;

    /** The thread that was given the latest lease and has sent no request since; otherwise 0. */
    int holder;

    /** Handles of the file, including those that are being opened. */
    int opens;

    /** The directory that it blocks, while it is in {@link #blocking}. */
    long directory;

    /** Whether it blocks its directory even when the file is closed. */
    boolean taken;

    Name(long now) {
      lookedUp = now - LEASE.toNanos();
      end = now;
    }
  }

  private final PveTree tree;
  private final Nodes nodes;
  private final KernelCache cache;
  private final LongSupplier nanos;
  private final Map<Long, Name> byNode = new HashMap<>();
  private final Map<Integer, Name> byHolder = new HashMap<>();
  private final List<Name> blocking = new ArrayList<>();

  FileNames(PveTree tree, Nodes nodes, KernelCache cache, LongSupplier nanos) {
    this.tree = tree;
    this.nodes = nodes;
    this.cache = cache;
    this.nanos = nanos;
  }

  private Name name(long node) {
    return byNode.computeIfAbsent(node, unused -> new Name(nanos.getAsLong()));
  }

  private boolean isLeased(Name name) {
    return name.end - nanos.getAsLong() > 0;
  }

  /**
   * Records a lookup of a file, and returns whether its reply may give a {@link #LEASE}.
   *
   * @param moment of {@link KernelCache}, from before the file was found
   */
  synchronized boolean lease(long node, Requester asking, int moment) {
    Name name = name(node);
    long now = nanos.getAsLong();
    boolean frequent = now - name.lookedUp < LEASE.toNanos() || isLeased(name);
    name.lookedUp = now;
    if (!frequent
        || asking.pid() == 0
        || (name.holder != 0 && isLeased(name))
        || (blocking.contains(name) && isLeased(name)) // renamed: a lease would prolong the block
        || !cache.keepsNames()
        || !cache.isOfNow(moment)
        || nodes.isNameless(node)) {
      return false;
    }
    byHolder.remove(name.holder, name);
    name.holder = asking.pid();
    byHolder.put(name.holder, name);
    name.end = now + START_MAX.plus(LEASE).plus(SLACK).toNanos();
    return true;
  }

  /** Records any request, before it is answered. */
  synchronized void heardFrom(Requester thread) {
    Name name = byHolder.isEmpty() ? null : byHolder.remove(thread.pid());
    if (name != null) {
      name.holder = 0;
      if (isLeased(name)) {
        name.end = nanos.getAsLong() + LEASE.plus(SLACK).toNanos();
        notifyAll();
      }
    }
  }

  /** Call before the file is looked for, so that a removal either sees this or is seen. */
  synchronized void opening(long node) {
    name(node).opens++;
  }

  /** A file was opened by a reply that gives the kernel a new, uncached name for it. */
  synchronized void created(long node) {
    Name name = name(node);
    name.opens++;
    name.end = nanos.getAsLong();
  }

  /** A handle was released, or the file could not be opened. */
  synchronized void closed(long node) {
    Name name = byNode.get(node);
    if (name != null && --name.opens == 0 && !name.taken && blocking.remove(name)) {
      notifyAll();
    }
  }

  /** The kernel has dropped the node, and with it the name. */
  synchronized void forgotten(long node) {
    Name name = byNode.remove(node);
    if (name != null) {
      byHolder.remove(name.holder, name);
      if (blocking.remove(name)) {
        notifyAll();
      }
    }
  }

  /** Whether a request for a file that is gone can only have come through its cached name. */
  synchronized boolean isReachedByName(long node) {
    Name name = byNode.get(node);
    return name != null && isLeased(name) && (name.opens == 0 || !blocking.contains(name));
  }

  /** Runs {@code publish}, which changes these paths. */
  synchronized void publish(Collection<String> paths, Runnable publish) {
    Map<String, Name> leased = new HashMap<>();
    for (String path : paths) {
      Name name = byNode.get(nodes.id(path));
      if (name != null && isLeased(name)) {
        leased.put(path, name);
        watchDirectory(name, path);
      }
    }
    publish.run();
    leased.forEach(this::settle);
  }

  /** Runs {@code publish}, which may change any path. */
  synchronized void publishAll(Runnable publish) {
    publish(nodes.paths(), publish);
  }

  private void settle(String path, Name name) {
    boolean gone;
    try {
      name.taken = tree.attributes(path).kind() != Attributes.Kind.FILE;
      gone = name.taken;
    } catch (FsException removed) {
      name.taken = false;
      gone = true;
    }
    if (blocking.remove(name)) {
      notifyAll();
    }
    if (name.taken || (gone && name.opens > 0)) {
      blocking.add(name);
    }
  }

  /** As {@link Nodes#renamed}. The kernel keeps a replaced file's name until it has the reply. */
  synchronized void renamed(String from, String to) {
    Name replaced = byNode.get(nodes.id(to));
    if (replaced != null && isLeased(replaced) && replaced.opens > 0) {
      watchDirectory(replaced, to);
      blocking.remove(replaced);
      blocking.add(replaced);
    }
    nodes.renamed(from, to);
  }

  /** Makes the kernel ask before it next uses a name in the path's directory. */
  private void watchDirectory(Name name, String path) {
    name.directory = nodes.id(Path.parent(path));
    cache.forget(name.directory);
  }

  /** Whether requests for this node's attributes must wait, and their replies not be cached. */
  synchronized boolean isBlocked(long node) {
    return blockedNanos(node) > 0;
  }

  /** Waits while {@link #isBlocked}. */
  synchronized void awaitUnblocked(long node) throws InterruptedException {
    for (long left = blockedNanos(node); left > 0; left = blockedNanos(node)) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
  }

  private long blockedNanos(long node) {
    if (blocking.isEmpty()) {
      return 0;
    }
    long now = nanos.getAsLong();
    blocking.removeIf(name -> name.end - now <= 0);
    return blocking.stream()
        .filter(name -> name.directory == node)
        .mapToLong(name -> name.end - now)
        .max()
        .orElse(0);
  }
}
