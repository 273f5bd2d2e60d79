package org.quorate.clusterfs.cpg;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The queue of one group's sending thread. Commands have priority. Bulk messages are sent while
 * there are no commands and not too many of this process's messages are in flight, so a change
 * never waits behind more than one window of an update. The queue needs no limit: a caller waits
 * for its change to complete, and an update is bounded by the tree.
 */
final class Outbox {
  /** Keeps the ring busy when the token is slow; about 20 ms of traffic at 2 kB per message. */
  static final int WINDOW = 512;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Deque<Runnable> orders = new ArrayDeque<>();
  private final Deque<Iterator<byte[]>> bulk =
      new ArrayDeque<>(); // each iterator has a next element
  private long underWay;
  private boolean busy;
  private boolean ended;

  /** What to do next. */
  sealed interface Next {}

  record Order(Runnable order) implements Next {}

  record Bulk(byte[] message) implements Next {}

  record End() implements Next {}

  void order(Runnable order) {
    locked(() -> orders.add(order));
  }

  /** Whether no earlier command is pending, apart from bulk messages. */
  boolean idle() {
    lock.lock();
    try {
      return orders.isEmpty() && !busy;
    } finally {
      lock.unlock();
    }
  }

  void bulk(Collection<byte[]> messages) {
    locked(() -> {
      if (!messages.isEmpty()) {
        bulk.add(messages.iterator());
      }
    });
  }

  /** A message went out. */
  void sent() {
    lock.lock();
    try {
      underWay++;
    } finally {
      lock.unlock();
    }
  }

  /** A message of this process was delivered in the group's order. */
  void cameBack() {
    lock.lock();
    try {
      underWay = Math.max(0, underWay - 1);
      if (underWay == WINDOW / 2 && !bulk.isEmpty()) {
        // Refill half a window at a time: waking the thread costs more than sending a message.
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Resets the queue for a new connection: nothing is in flight, and the old bulk messages are
   * dropped.
   */
  void reset() {
    locked(() -> {
      bulk.clear();
      underWay = 0;
    });
  }

  /** Closes the queue after the commands queued so far. */
  void end() {
    locked(() -> ended = true);
  }

  private void locked(Runnable action) {
    lock.lock();
    try {
      action.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private byte[] nextBulk() {
    Iterator<byte[]> first = bulk.getFirst();
    byte[] message = first.next();
    if (!first.hasNext()) {
      bulk.removeFirst();
    }
    return message;
  }

  /** Waits for something to do. */
  Next next() throws InterruptedException {
    lock.lock();
    try {
      busy = false;
      while (true) {
        if (!orders.isEmpty()) {
          busy = true;
          return new Order(orders.removeFirst());
        }
        if (ended) {
          return new End();
        }
        if (!bulk.isEmpty() && underWay < WINDOW) {
          return new Bulk(nextBulk());
        }
        changed.await();
      }
    } finally {
      lock.unlock();
    }
  }
}
