package org.quorate.clusterfs.daemon;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose items are processed by one thread at a time. A thread that brings an item may
 * process it itself, which saves two context switches. The loop's own thread takes what the others
 * leave, and keeps time.
 */
final class SharedLoop<T> {
  /** Processes the items; never called by two threads at once. */
  interface Work<T> {
    /**
     * Takes some items.
     *
     * @param next returns null when the queue is empty
     * @param tick whether the period has elapsed
     */
    void pass(Supplier<@Nullable T> next, boolean tick);

    /** A pass threw this; there will be no other. */
    void failed(Throwable bug);

    /** Called once, after the last pass. */
    void ended();
  }

  /** A visiting thread has a job of its own to return to. */
  private static final int VISITOR_PASSES_MAX = 3;

  /** With this many items the loop's thread starts, even if their bringer wants to bring more. */
  private static final int WAKING_ITEMS = 64;

  private static final long STOP_LIMIT_MILLIS = 5000;

  private final BlockingQueue<T> queue;
  private final LongSupplier intervalMillis;
  private final ReentrantLock working = new ReentrantLock();
  private volatile @Nullable Work<T> work;
  private volatile @Nullable Thread thread;
  private volatile boolean stopping;

  /** When the next tick is due; advanced by the pass that takes it. */
  private volatile long tickNanos = System.nanoTime();

  private record Alarm<T>(T item, long dueNanos) {}

  /** Cleared by the pass that takes its item. */
  private final AtomicReference<@Nullable Alarm<T>> alarm = new AtomicReference<>();

  /**
   * @param intervalMillis asked at each tick for the time until the next
   */
  SharedLoop(int capacity, LongSupplier intervalMillis) {
    this.queue = new ArrayBlockingQueue<>(capacity);
    this.intervalMillis = intervalMillis;
  }

  void start(String name, Work<T> what) {
    Thread own = Thread.ofPlatform().daemon().name(name).unstarted(() -> run(what));
    thread = own;
    work = what;
    own.start();
  }

  /** Queues an item, waiting for room; {@link #wake} or {@link #visit} must follow. */
  void add(T item) {
    boolean interrupted = false;
    boolean added = !stopping && queue.offer(item);
    if (queue.size() >= WAKING_ITEMS) {
      wake();
    }
    while (!added && !stopping) {
      try {
        queue.put(item);
        added = true;
      } catch (InterruptedException later) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Has an item processed after a delay, instead of any earlier such item. */
  void setAlarm(T item, long afterMillis) {
    alarm.set(new Alarm<>(item, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(afterMillis)));
    wake();
  }

  private @Nullable T next() {
    T queued = queue.poll();
    Alarm<T> set = alarm.get();
    if (queued != null || set == null || set.dueNanos() - System.nanoTime() > 0) {
      return queued;
    }
    alarm.compareAndSet(set, null);
    return set.item();
  }

  private long idleNanos() {
    long nanos = System.nanoTime();
    Alarm<T> set = alarm.get();
    return Math.min(tickNanos - nanos, set == null ? Long.MAX_VALUE : set.dueNanos() - nanos);
  }

  /** Has the loop's own thread process the queue. */
  void wake() {
    LockSupport.unpark(thread);
  }

  /** Processes the queue in the calling thread, unless another thread is doing so. */
  void visit() {
    Work<T> what = work;
    for (int i = 0; what != null && !queue.isEmpty(); i++) {
      if (i == VISITOR_PASSES_MAX) {
        wake();
        return;
      }
      if (!working.tryLock()) {
        return; // its holder looks at the queue after unlocking
      }
      passAndUnlock(what);
    }
  }

  private void passAndUnlock(Work<T> what) {
    try {
      if (!stopping) {
        boolean tick = System.nanoTime() - tickNanos >= 0;
        if (tick) {
          tickNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMillis.getAsLong());
        }
        what.pass(this::next, tick);
      }
    } catch (RuntimeException | Error bug) {
      stopping = true;
      wake();
      what.failed(bug);
    } finally {
      working.unlock();
    }
  }

  private void run(Work<T> what) {
    while (!stopping) {
      working.lock();
      passAndUnlock(what);
      if (queue.isEmpty() && !stopping) {
        LockSupport.parkNanos(idleNanos());
      }
    }
    working.lock();
    try {
      what.ended();
    } finally {
      working.unlock();
    }
  }

  boolean isStopping() {
    return stopping;
  }

  /** Waits for the pass in progress, and drops the remaining items. */
  void stop() {
    stopping = true;
    Thread own = thread;
    if (own != null) {
      own.interrupt();
      try {
        own.join(STOP_LIMIT_MILLIS);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
    queue.clear();
  }
}
