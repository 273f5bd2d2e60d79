package org.quorate.clusterfs.fuse;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Collection;
import java.util.concurrent.atomic.AtomicInteger;
import org.quorate.clusterfs.Attributes;

/**
 * Decides what the kernel may cache of the tree, so that it does not ask for every part of every
 * path again, and tells it to forget: before a new state is published, so that whoever has heard of
 * a change never sees what was before it.
 *
 * <p>Attributes are forgotten by notice. A reply that was on its way when the kernel was told does
 * no harm: the kernel does not keep attributes of requests that began earlier. Between that moment
 * and the publication nothing is given out to be kept.
 *
 * <p>Names of directories are kept without notice: the kernel asks for the attributes of what it
 * has the name of, or looks into it, and learns then that it is gone. Files are looked up each
 * time: they come and go all the time, and an open one has attributes without a name. A notice for
 * all names at once (FUSE_NOTIFY_INC_EPOCH) would take away whatever is mounted below them, in
 * every mount namespace; one for a single name waits for its directory, which a writer holds while
 * it waits for the publication.
 */
final class KernelCache {
  /** If a notice were ever lost, what it was about would be wrong for no longer than this. */
  private static final int KEEP_SECONDS = 1;

  /**
   * The protocol of Linux 6.2. From then on the kernel asks for a name that is to be made or
   * replaced, whether it has it or not; before, mkdir(2) of what another node removed could fail.
   */
  private static final int MINOR_FOR_NAMES = 38;

  private static final int NOTIFY_INVAL_INODE = 2;
  private static final int INODE_NOTICE = 16 + 24;

  private final int fd;
  private final Nodes nodes;

  /** Publications begun and ended; odd while one is under way. */
  private final AtomicInteger publications = new AtomicInteger();

  private volatile boolean names;

  /** For a mounted descriptor; a negative one keeps nothing. */
  KernelCache(int fd, Nodes nodes) {
    this.fd = fd;
    this.nodes = nodes;
  }

  /** The kernel said which protocol it speaks (7.x). */
  void speaks(int minor) {
    names = fd >= 0 && minor >= MINOR_FOR_NAMES;
  }

  /** To be asked before the tree is read for a reply. */
  int moment() {
    return publications.get();
  }

  /** Whether what was read of the tree since that moment is what readers get now. */
  private boolean isOfNow(int moment) {
    return moment % 2 == 0 && moment == publications.get();
  }

  /** How long a name may be kept. */
  int nameSeconds(Attributes.Kind kind) {
    return names && kind != Attributes.Kind.FILE ? KEEP_SECONDS : 0;
  }

  /** How long these attributes may be kept; a virtual file's change without notice. */
  int attributeSeconds(Status status, int moment) {
    return fd >= 0 && isOfNow(moment) && !status.generated() ? KEEP_SECONDS : 0;
  }

  /**
   * Runs {@code publish}, after which readers get a new state.
   *
   * @param paths whose attributes or content are other then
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

  /** As {@link #publish}, when every file's attributes are other then. */
  synchronized void publishAll(Runnable publish) {
    publications.incrementAndGet();
    try {
      nodes.ids().forEach(this::forget);
      publish.run();
    } finally {
      publications.incrementAndGet();
    }
  }

  /** Fails when the kernel does not know the node, and then keeps nothing of it. */
  private void forget(long node) {
    if (fd >= 0 && node != 0) {
      Kernel.write(fd, inodeNotice(node));
    }
  }

  /**
   * A fuse_out_header whose code stands where a reply has its error, then the node and the pages:
   * none, only its attributes.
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
