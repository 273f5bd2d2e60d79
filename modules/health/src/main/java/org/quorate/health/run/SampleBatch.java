package org.quorate.health.run;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Takes several quick readings on one thread, because waking a thread costs more than they do. If
 * one is slow, each of those behind it gets its own thread.
 */
public final class SampleBatch {
  private static final Duration SLOW = Duration.ofMillis(20);

  private final Queue<Runnable> readings = new ConcurrentLinkedQueue<>();

  private SampleBatch() {}

  /** Starts the readings that the caller adds, and waits briefly for them. */
  public static void run(Consumer<SampleBatch> add) throws InterruptedException {
    SampleBatch batch = new SampleBatch();
    try {
      add.accept(batch);
      CountDownLatch done = new CountDownLatch(1);
      if (!batch.readings.isEmpty()) {
        Sample.THREADS.execute(() -> {
          batch.drain(Runnable::run);
          done.countDown();
        });
        var unused = done.await(SLOW.toNanos(), TimeUnit.NANOSECONDS);
      }
    } finally {
      batch.drain(Sample.THREADS);
    }
  }

  /** As {@link Sample#refresh}. */
  public void refresh(Sample<?> sample, Object context, Duration maxAge, boolean urgent) {
    sample.refresh(context, maxAge, _ -> urgent, readings::add);
  }

  private void drain(Executor executor) {
    for (Runnable next = readings.poll(); next != null; next = readings.poll()) {
      executor.execute(next);
    }
  }
}
