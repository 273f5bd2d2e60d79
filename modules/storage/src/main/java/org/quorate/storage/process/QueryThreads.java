package org.quorate.storage.process;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Runs each query that may hang at once, on a platform thread that is reused if it returns. */
public final class QueryThreads {
  private static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

  private QueryThreads() {}

  public static void start(String name, Runnable query) {
    THREADS.execute(() -> {
      Thread.currentThread().setName(name);
      query.run();
    });
  }
}
