package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.quorate.model.process.Uninterruptible;

/** Limits the time for which a copy keeps a guest frozen or paused. */
public final class FreezeLimit {
  /**
   * The longest outage. A backup in mode suspend copies some 60 GB from a hard disk in this time.
   */
  public static final Duration DEFAULT = Duration.ofMinutes(10);

  private static final Duration RETRY = Duration.ofSeconds(1);

  private FreezeLimit() {}

  /**
   * Runs the action. At the limit, another thread runs {@code thaw}, even if the action is blocked.
   * The caller must thaw afterwards in any case.
   *
   * @param exceeded thrown once an action that reached the limit returns
   */
  public static void runWithin(
      Duration limit,
      Uninterruptible.Action thaw,
      Supplier<IOException> exceeded,
      Uninterruptible.Action action)
      throws IOException, InterruptedException {
    CountDownLatch ended = new CountDownLatch(1);
    AtomicBoolean expired = new AtomicBoolean();
    Runnable thawAtLimit =
        () -> {
          try {
            for (Duration wait = limit;
                !ended.await(wait.toNanos(), TimeUnit.NANOSECONDS);
                wait = RETRY) {
              expired.set(true);
              if (succeeds(thaw)) {
                return;
              }
            }
          } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
          }
        };
    Thread timer = Thread.ofPlatform().daemon().name("freeze-limit").start(thawAtLimit);
    try {
      action.run();
    } catch (IOException failed) {
      throw expired.get() ? (IOException) exceeded.get().initCause(failed) : failed;
    } finally {
      ended.countDown();
      Uninterruptible.run(timer::join);
    }
    if (expired.get()) {
      throw exceeded.get();
    }
  }

  private static boolean succeeds(Uninterruptible.Action thaw) throws InterruptedException {
    try {
      thaw.run();
      return true;
    } catch (IOException failed) {
      return false; // the caller's own thaw reports a lasting failure
    }
  }
}
