package org.quorate.corosync.ffm;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread that waits for events on one Corosync connection and lets the library deliver them.
 *
 * <p>It is a platform thread with a stack of its own size, because every {@code *_dispatch()}
 * function puts a buffer of 1 MiB on the stack (libcpg 3.1.7: 0x101558 bytes), which is a thread's
 * whole stack by default.
 */
public final class DispatchLoop implements AutoCloseable {
  public static final long STACK_BYTES = 8L << 20;

  private final int descriptor;
  private final UpcallGuard guard;
  private final Supplier<CsResult> dispatchAll;
  private final Runnable drained;
  private final Runnable release;
  private final Consumer<String> lost;
  private final int wakeUp = LibC.eventDescriptor();
  private final Thread thread;
  private volatile boolean closed;
  private boolean ended;

  private DispatchLoop(
      String name,
      int descriptor,
      UpcallGuard guard,
      Supplier<CsResult> dispatchAll,
      Runnable drained,
      Runnable release,
      Consumer<String> lost) {
    this.descriptor = descriptor;
    this.guard = guard;
    this.dispatchAll = dispatchAll;
    this.drained = drained;
    this.release = release;
    this.lost = lost;
    this.thread = new Thread(null, this::run, name, STACK_BYTES);
    this.thread.setDaemon(true);
  }

  /**
   * @param name of the thread
   * @param descriptor becomes readable when events are pending ({@code *_fd_get})
   * @param guard wraps the listener that receives the events
   * @param dispatchAll delivers the pending events without blocking
   * @param release frees the connection; called once, on the thread, after the last delivery
   * @param lost receives the reason, after {@code release}, unless the loop was ended by {@link
   *     #close}
   */
  public static DispatchLoop create(
      String name,
      int descriptor,
      UpcallGuard guard,
      Supplier<CsResult> dispatchAll,
      Runnable release,
      Consumer<String> lost) {
    return create(name, descriptor, guard, dispatchAll, () -> {}, release, lost);
  }

  /**
   * As the other {@code create}.
   *
   * @param drained called, outside the library, whenever the pending events have been delivered
   */
  public static DispatchLoop create(
      String name,
      int descriptor,
      UpcallGuard guard,
      Supplier<CsResult> dispatchAll,
      Runnable drained,
      Runnable release,
      Consumer<String> lost) {
    return new DispatchLoop(name, descriptor, guard, dispatchAll, drained, release, lost);
  }

  public synchronized void start() {
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
  }

  /**
   * Ends the loop and waits until the connection is released, except when called by a listener:
   * then it is released right after. The caller must not hold a lock that the listener takes.
   */
  @Override
  public void close() {
    closed = true;
    guard.silence();
    start(); // a loop that never ran only releases the connection
    synchronized (this) {
      if (!ended) {
        LibC.signal(wakeUp);
      }
    }
    if (Thread.currentThread() != thread) {
      join();
    }
  }

  private void join() {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    String reason = null;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment descriptors = LibC.pollSet(arena, descriptor, wakeUp);
      while (!closed && reason == null) {
        LibC.await(descriptors);
        reason = closed ? null : drain();
      }
    }
    release.run();
    synchronized (this) {
      ended = true;
      LibC.close(wakeUp);
    }
    if (!closed && reason != null) {
      lost.accept(reason);
    }
  }

  /** Delivers the pending events. Returns why the connection was lost, or null if it is intact. */
  private @Nullable String drain() {
    CsResult result = dispatchAll.get();
    boolean intact = result.ok() || result.equals(CsResult.TRY_AGAIN);
    if (intact) {
      guard.run(drained);
    }
    if (guard.failure() != null) {
      return "its listener failed (" + guard.failure() + ")";
    }
    return intact ? null : "corosync stopped or dropped the connection (" + result + ")";
  }
}
