package org.quorate.clusterfs.fuse;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;
import org.quorate.clusterfs.View;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mounted {@link PveTree}. The thread that reads a request from the kernel also answers it. A
 * change blocks while the cluster orders it, so its thread first ensures that another thread is
 * reading: a stalled write never delays a read.
 */
public final class FuseMount implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FuseMount.class);

  /** Shown by mount(8) as the source. */
  private static final String NAME = "quorate";

  /** Two readers: one more than is busy on the machines of the tests. */
  private static final int READERS = 2;

  /** A thread that has answered a change exits if this many other threads are reading. */
  private static final int READERS_MAX = 10;

  /** Longer replies (large reads) are rare and get memory of their own. */
  private static final int REPLY_MAX = 16 << 10;

  private static final int REQUEST_MAX = FuseOperations.MAX_WRITE + (64 << 10);

  /** The maximum number of concurrent changes, each a waiting process; further ones get EBUSY. */
  private static final int CHANGES_MAX = 512;

  /** Dead mounts may be stacked if daemons were killed repeatedly. */
  private static final int DEAD_MOUNTS_MAX = 16;

  private final int fd;
  private final Path target;
  private final FuseOperations operations;
  private final KernelCache cache;
  private final Semaphore changes = new Semaphore(CHANGES_MAX);

  /** Threads that are not processing a change. */
  private final AtomicInteger readers = new AtomicInteger();

  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean closing;

  private FuseMount(int fd, Path target, PveTree tree, Supplier<View.Usage> usage, int gid) {
    this.fd = fd;
    this.target = target;
    Nodes nodes = new Nodes();
    this.cache = new KernelCache(fd, nodes);
    this.operations = new FuseOperations(tree, usage, gid, Clock.systemUTC(), nodes, cache);
  }

  /**
   * Mounts the tree, first removing a mount whose daemon died.
   *
   * @param gid the group that may read, www-data
   * @throws IOException with one sentence: no /dev/fuse, not root, target missing or in use
   */
  public static FuseMount mount(Path target, PveTree tree, Supplier<View.Usage> usage, int gid)
      throws IOException {
    requireFree(target);
    hiddenBy(target).ifPresent(LOG::warn);
    int fd = Kernel.openFuse();
    try {
      Kernel.mountFuse(fd, target, NAME);
    } catch (IOException failed) {
      Kernel.close(fd);
      throw failed;
    }
    FuseMount mount = new FuseMount(fd, target, tree, usage, gid);
    for (int i = 0; i < READERS; i++) {
      mount.addReader();
    }
    return mount;
  }

  /**
   * Ensures that a tree can be mounted here, removing a mount whose daemon died.
   *
   * @throws IOException with one sentence if something is mounted there
   */
  public static void requireFree(Path target) throws IOException {
    removeDeadMounts(target);
    Files.createDirectories(target);
    if (isMountPoint(target)) {
      throw new IOException(
          target
              + " is already mounted: stop the service that mounted it (probably pve-cluster), or"
              + " run 'umount "
              + target
              + "'");
    }
  }

  /**
   * Runs {@code publish}, which changes the visible tree. Every change of the tree must go through
   * here, because the kernel caches names and attributes; once this returns, it serves nothing
   * stale.
   *
   * @param paths that were created, removed or changed
   */
  public void publish(Collection<String> paths, Runnable publish) {
    operations.publish(paths, publish);
  }

  /** As {@link #publish}, for a change of all files' attributes. */
  public void publishAll(Runnable publish) {
    cache.publishAll(publish);
  }

  /** Waits until requests have ended, because the mount was closed or externally unmounted. */
  public void awaitEnd() throws InterruptedException {
    ended.await();
  }

  /** Whether {@link #close} was called. */
  public boolean isClosing() {
    return closing;
  }

  private static void removeDeadMounts(Path target) {
    for (int i = 0; i < DEAD_MOUNTS_MAX; i++) {
      if (Kernel.probeDirectory(target) != -Kernel.ENOTCONN) {
        return;
      }
      LOG.info("{} was left mounted by a killed daemon: unmounting it", target);
      Kernel.unmount(target, Kernel.MNT_DETACH);
    }
  }

  /**
   * Warns about files written into the mount point while nothing was mounted. The mount hides them,
   * while their writer assumes that they are in the cluster.
   *
   * @return one sentence with the remedy; empty if the directory is empty
   */
  static Optional<String> hiddenBy(Path target) throws IOException {
    try (Stream<Path> files = Files.list(target)) {
      List<String> names = files.map(file -> file.getFileName().toString()).sorted().toList();
      return names.isEmpty()
          ? Optional.empty()
          : Optional.of(
              ("%s hides local files that were written there while it was not mounted and are not"
                          + " replicated: %s;")
                      .formatted(target, String.join(", ", names))
                  + " stop this service, move the files elsewhere, and copy them back after starting it");
    }
  }

  /** By /proc/self/mountinfo, whose fifth field is the mount point (proc(5)). */
  private static boolean isMountPoint(Path target) throws IOException {
    String wanted = target.toRealPath().toString();
    return ReadLimit.DEFAULT.readLines(Path.of("/proc/self/mountinfo")).stream()
        .map(line -> line.split(" ", 6))
        .anyMatch(fields -> fields.length > 4 && fields[4].equals(wanted));
  }

  private void addReader() {
    readers.incrementAndGet();
    Thread.ofPlatform().daemon().name("fuse-reader").start(this::serve);
  }

  private void serve() {
    boolean needed = true;
    try (Arena arena = Arena.ofConfined()) {
      Kernel.Buffers buffers = Kernel.Buffers.allocate(arena, REQUEST_MAX, REPLY_MAX);
      while (needed) {
        int n = Kernel.read(fd, buffers);
        if (n == -Kernel.ENODEV) {
          return; // unmounted
        }
        if (n == -Kernel.EINTR || n == -Kernel.EAGAIN || n == -Kernel.ENOENT) {
          continue; // ENOENT: the request was withdrawn (fuse(4))
        }
        if (n < 0) {
          if (!closing) {
            LOG.error("reading from /dev/fuse failed: {}", Kernel.message(-n));
          }
          return;
        }
        needed = take(buffers.in().asSlice(0, n).toArray(ValueLayout.JAVA_BYTE), buffers);
      }
    } finally {
      if (needed) {
        ended.countDown();
      }
    }
  }

  /** Answers the request; returns whether this thread should continue reading. */
  private boolean take(byte[] message, Kernel.Buffers buffers) {
    Request request;
    try {
      request = Request.parse(message);
    } catch (FsException broken) {
      LOG.error("ignoring an invalid FUSE request: the kernel sent {}", broken.getMessage());
      return true;
    }
    if (!request.opcode().mayBlock()) {
      reply(request, buffers);
      return true;
    }
    if (!changes.tryAcquire()) {
      Kernel.write(fd, Reply.error(request, Errno.EBUSY).finish());
      return true;
    }
    try {
      if (readers.decrementAndGet() == 0) {
        addReader();
      }
      reply(request, buffers);
    } finally {
      changes.release();
    }
    return readers.getAndUpdate(now -> now < READERS_MAX ? now + 1 : now) < READERS_MAX;
  }

  private void reply(Request request, Kernel.Buffers buffers) {
    try {
      operations.answer(request).ifPresent(reply -> Kernel.write(fd, reply.finish(), buffers));
    } catch (RuntimeException bug) {
      LOG.error("the FUSE request {} on /etc/pve failed unexpectedly", request.opcode(), bug);
      Kernel.write(fd, Reply.error(request, Errno.EIO).finish(), buffers);
    }
  }

  /** Unmounts, lazily if files are still open; those fail from now on. */
  @Override
  public void close() {
    if (closing) {
      return;
    }
    closing = true;
    int result = Kernel.unmount(target, 0);
    if (result == -Kernel.EBUSY) {
      LOG.info("{} is busy: unmounting it lazily", target);
      result = Kernel.unmount(target, Kernel.MNT_DETACH);
    }
    if (result < 0) {
      LOG.warn("cannot unmount {}: {}", target, Kernel.message(-result));
    }
    try {
      var unused = ended.await(400, TimeUnit.MILLISECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
