package org.quorate.clusterfs.fuse;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import org.quorate.clusterfs.Attributes;

/**
 * Decides what the kernel may cache of the tree, so that it does not look up every path component
 * each time, and invalidates that cache before a new state is published. A client that has learned
 * of a change thus never sees the earlier state.
 *
 * <p>Attributes are invalidated by notification. A reply that was in flight during the notification
 * is harmless, since the kernel does not cache attributes from requests that began earlier. Between
 * the notification and the publication no reply is cacheable.
 *
 * <p>Directory names are cached without invalidation: the kernel requests the attributes or
 * contents of a cached directory, and then learns that it is gone. An open file has attributes
 * without a name, so the names of files need more: see {@link FileNames}. Invalidating all names at
 * once (FUSE_NOTIFY_INC_EPOCH) would detach everything mounted below them, in every mount
 * namespace. Invalidating a single name waits for its directory's lock, which a writer holds while
 * it waits for the publication.
 */
final class KernelCache {
  /** Bounds the staleness if a notification is ever lost. */
  private static final int KEEP_SECONDS = 1;

  /** The same for the ancestors of the locks, which each refresh would look up again. */
  private static final int LOCK_ANCESTOR_SECONDS = 30;

  /**
   * The protocol of Linux 6.2. From then on the kernel revalidates a name that is about to be
   * created or replaced, even if cached; before that, mkdir(2) of a directory that another node
   * removed could fail.
   */
  private static final int MINOR_FOR_NAMES = 38;

  private static final int NOTIFY_INVAL_INODE = 2;
  private static final int INODE_NOTICE = 16 + 24;

  private final int fd;
  private final Nodes nodes;

  /** For notifications; guarded by its own lock. */
  private final Kernel.Buffer notice = Kernel.Buffer.allocate(Arena.ofAuto(), INODE_NOTICE);

  /** Counts the starts and ends of publications; odd while one is in progress. */
  private final AtomicInteger publications = new AtomicInteger();

  private volatile boolean names;

  /** For a mounted descriptor; a negative one disables the caching of attributes. */
  KernelCache(int fd, Nodes nodes) {
    this.fd = fd;
    this.nodes = nodes;
  }

  /** Records the kernel's protocol version (7.x). */
  void speaks(int minor) {
    names = minor >= MINOR_FOR_NAMES;
  }

  /** The current publication count; call before reading the tree for a reply. */
  int moment() {
    return publications.get();
  }

  /** Whether data read from the tree since that publication count is still current. */
  boolean isOfNow(int moment) {
    return moment % 2 == 0 && moment == publications.get();
  }

  /** Whether this kernel may cache names at all. */
  boolean keepsNames() {
    return names;
  }

  /** How long a name may be cached without a lease. */
  Duration nameLifetime(String path, Attributes.Kind kind) {
    return Duration.ofSeconds(names && kind != Attributes.Kind.FILE ? keepSeconds(path) : 0);
  }

  /**
   * How long these attributes may be cached; those of a virtual file change without notification.
   */
  int attributeSeconds(String path, Status status, int moment) {
    return fd >= 0 && isOfNow(moment) && !status.generated() ? keepSeconds(path) : 0;
  }

  private static int keepSeconds(String path) {
    return path.equals("priv") || path.equals("priv/lock") ? LOCK_ANCESTOR_SECONDS : KEEP_SECONDS;
  }

  /**
   * Runs {@code publish}, after which readers get a new state.
   *
   * @param paths whose attributes or content change
   */
  synchronized void publish(Collection<String> paths, Runnable publish) {
    publications.incrementAndGet();
    try {
      forget(Nodes.ROOT);
      paths.forEach(path -> forget(nodes.id(path)));
      publish.run();
    } finally {
      publications.incrementAndGet();
    }
  }

  /** As {@link #publish}, for a change of every file's attributes. */
  synchronized void publishAll(Runnable publish) {
    publications.incrementAndGet();
    try {
      nodes.ids().forEach(this::forget);
      publish.run();
    } finally {
      publications.incrementAndGet();
    }
  }

  /**
   * Invalidates a node. This fails if the kernel does not know the node, in which case nothing is
   * cached.
   */
  void forget(long node) {
    if (fd >= 0 && node != 0) {
      synchronized (notice) {
        Kernel.write(fd, inodeNotice(node), notice);
      }
    }
  }

  /**
   * A fuse_out_header with the notification code in the error field, followed by the node and an
   * empty page range, which invalidates only its attributes.
   */
  private static ByteBuffer inodeNotice(long node) {
    return ByteBuffer.allocate(INODE_NOTICE)
        .order(ByteOrder.nativeOrder())
        .putInt(INODE_NOTICE)
        .putInt(NOTIFY_INVAL_INODE)
        .putLong(0)
        .putLong(node)
        .putLong(-1)
        .putLong(0)
        .flip();
  }
}
