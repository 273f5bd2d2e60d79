package org.quorate.clusterfs.fuse;

import java.lang.foreign.Arena;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that read {@code /dev/fuse}. The thread that reads a request also answers it. A
 * change blocks while the cluster orders it, so its thread first ensures that another thread is
 * reading: a stalled write never delays a read.
 */
final class Readers {
  private static final Logger LOG = LoggerFactory.getLogger(Readers.class);

  /** Two readers: one more than is busy on the machines of the tests. */
  private static final int READERS = 2;

  /** A thread that has answered a change exits if this many other threads are reading. */
  private static final int READERS_MAX = 10;

  /** Longer replies (large reads) are rare and get memory of their own. */
  private static final int REPLY_MAX = 16 << 10;

  private static final int REQUEST_MAX = FuseOperations.MAX_WRITE + (64 << 10);

  /** The maximum number of concurrent changes, each a waiting process; further ones get EBUSY. */
  private static final int CHANGES_MAX = 512;

  private final int fd;
  private final FuseOperations operations;
  private final BooleanSupplier closing;
  private final Bursts bursts = new Bursts();

  /**
   * Held by the one thread that serves a burst. The others wait here and not in read(2), where the
   * kernel would wake one of them for every request.
   */
  private final ReentrantLock polling = new ReentrantLock();

  private final Semaphore changes = new Semaphore(CHANGES_MAX);

  /** Threads that are not processing a change. */
  private final AtomicInteger readers = new AtomicInteger();

  private final CountDownLatch ended = new CountDownLatch(1);

  Readers(int fd, FuseOperations operations, BooleanSupplier closing) {
    this.fd = fd;
    this.operations = operations;
    this.closing = closing;
  }

  void start() {
    for (int i = 0; i < READERS; i++) {
      addReader();
    }
  }

  /** Opens when the requests have ended. */
  CountDownLatch ended() {
    return ended;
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
        pollDuringBurst(buffers);
        int n = Kernel.read(fd, buffers);
        if (n == -Kernel.ENODEV) {
          return; // unmounted
        }
        if (n == -Kernel.EINTR || n == -Kernel.EAGAIN || n == -Kernel.ENOENT) {
          continue; // ENOENT: the request was withdrawn (fuse(4))
        }
        if (n < 0) {
          if (!closing.getAsBoolean()) {
            LOG.error("reading from /dev/fuse failed: {}", Kernel.message(-n));
          }
          return;
        }
        needed = take(buffers.in().first(n), buffers);
      }
    } finally {
      stopPolling();
      if (needed) {
        ended.countDown();
      }
    }
  }

  /** Returns when a request is ready, or when this thread should sleep until one is. */
  private void pollDuringBurst(Kernel.Buffers buffers) {
    if (!polling.isHeldByCurrentThread() && bursts.shouldPoll()) {
      polling.lock();
    }
    if (!polling.isHeldByCurrentThread()) {
      return;
    }
    if (bursts.shouldPoll()) {
      long end = System.nanoTime() + Bursts.POLL_NANOS;
      do {
        if (Kernel.isReadable(fd, buffers)) {
          return;
        }
        Thread.yield(); // to Corosync and the engine, which have the same real-time priority
      } while (System.nanoTime() - end < 0);
      bursts.missed();
    }
    stopPolling();
  }

  private void stopPolling() {
    if (polling.isHeldByCurrentThread()) {
      polling.unlock();
    }
  }

  /** Answers the request; returns whether this thread should continue reading. */
  private boolean take(byte[] message, Kernel.Buffers buffers) {
    Request request;
    try {
      request = Request.parse(message);
    } catch (FsException broken) {
      LOG.error("ignoring an invalid FUSE request: the kernel sent {}", ErrorText.describe(broken));
      return true;
    }
    if (!operations.receive(request)) {
      reply(request, false, buffers);
      bursts.read(System.nanoTime());
      return true;
    }
    bursts.changed();
    stopPolling();
    if (!changes.tryAcquire()) {
      Kernel.write(fd, Reply.error(request, Errno.EBUSY).finish(), buffers.out());
      return true;
    }
    try {
      if (readers.decrementAndGet() == 0) {
        addReader();
      }
      reply(request, true, buffers);
    } finally {
      changes.release();
    }
    return readers.getAndUpdate(now -> now < READERS_MAX ? now + 1 : now) < READERS_MAX;
  }

  private void reply(Request request, boolean mayWait, Kernel.Buffers buffers) {
    try {
      Optional<Reply> reply =
          mayWait ? operations.answerAfterWaiting(request) : operations.answer(request);
      if (reply.isPresent()) {
        Kernel.write(fd, reply.get().finish(), buffers.out());
      }
    } catch (RuntimeException bug) {
      LOG.error("the FUSE request {} on /etc/pve failed unexpectedly", request.opcode(), bug);
      Kernel.write(fd, Reply.error(request, Errno.EIO).finish(), buffers.out());
    }
  }
}
