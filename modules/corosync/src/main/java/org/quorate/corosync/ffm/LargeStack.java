package org.quorate.corosync.ffm;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/** Runs calls of C functions that need more stack than the caller's thread may have. */
public final class LargeStack {
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().stackSize(DispatchLoop.STACK_BYTES).factory());

  private LargeStack() {}

  private static final class LargeThread extends Thread {
    LargeThread(Runnable task) {
      super(null, task, "", DispatchLoop.STACK_BYTES);
      setDaemon(true);
    }
  }

  /** A daemon thread that makes its calls itself, for a caller that makes many. */
  public static Thread newThread(Runnable task) {
    return new LargeThread(task);
  }

  /** Calls in a thread with {@link DispatchLoop#STACK_BYTES}, and waits for it. */
  public static <T> T call(String name, Supplier<T> call) {
    if (Thread.currentThread() instanceof LargeThread) {
      return call.get();
    }
    FutureTask<T> task = new FutureTask<>(call::get);
    CountDownLatch began = new CountDownLatch(1);
    Future<?> running =
        THREADS.submit(() -> {
          Thread.currentThread().setName(name);
          began.countDown();
          task.run();
        });
    boolean interrupted = false;
    while (!task.isDone()) {
      try {
        if (interrupted) {
          began.await();
          running.cancel(true); // ends the pauses between retries
        }
        var unused = task.get();
      } catch (InterruptedException e) {
        interrupted = true;
      } catch (ExecutionException failed) {
        break;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return task.resultNow();
  }
}
