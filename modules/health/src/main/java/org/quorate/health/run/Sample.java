package org.quorate.health.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.process.QueryThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last result of a reading that may be slow or hang. One reading runs at a time, on its own
 * platform thread: a call into a hung file system would occupy the carrier of a virtual thread.
 */
public final class Sample<T> {
  /** Limits a reading to one part in this many of a processor's time. */
  private static final int SHARE = 20;

  /** A reading that took long, such as one that timed out, is repeated after this at the latest. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  private static final Duration URGENT_PAUSE_MAX = Duration.ofSeconds(5);

  /**
   * A finished reading.
   *
   * @param context the conditions under which it is valid
   * @param value empty if it failed
   * @param error why it failed
   */
  public record Reading<T>(
      Object context, long beganNs, long tookNs, Optional<T> value, Message error) {}

  private static final Logger LOG = LoggerFactory.getLogger(Sample.class);

  /** Starting a thread costs more than most readings. */
  static final Executor THREADS = reading -> QueryThreads.start("sample", reading);

  private final String name;
  private final Callable<T> read;
  private final LongSupplier nanos;

  /** Replaced when a reading ends. */
  private @Nullable Reading<T> last;

  /** The shorter of the last two readings: a single one is slow while classes are loaded. */
  private long costNs;

  /** When the running reading began; empty while none runs. */
  private OptionalLong runningSinceNs = OptionalLong.empty();

  /** Set by {@link #expire}, and reset when a reading begins. */
  private boolean expired;

  /** Counts the calls of {@link #noteChange}. */
  private long changes;

  /** The value of {@link #changes} when the last finished reading began. */
  private long changesSeen;

  public Sample(String name, Callable<T> read, LongSupplier nanos) {
    this.name = name;
    this.read = read;
    this.nanos = nanos;
  }

  /** Starts a reading unless one runs, or the last one is in this context and recent enough. */
  public void refresh(Object context, Duration maxAge) {
    refresh(context, maxAge, _ -> false);
  }

  /**
   * @param urgent whether a value is to be confirmed soon, even if the reading is costly
   */
  public void refresh(Object context, Duration maxAge, Predicate<T> urgent) {
    refresh(context, maxAge, urgent, THREADS);
  }

  synchronized void refresh(
      Object context, Duration maxAge, Predicate<T> urgent, Executor threads) {
    Duration pauseMax =
        last != null && last.value().filter(urgent).isPresent() ? URGENT_PAUSE_MAX : PAUSE_MAX;
    long now = nanos.getAsLong();
    boolean recent =
        !expired
            && last != null
            && Objects.equals(last.context(), context)
            && now - last.beganNs()
                < Math.max(maxAge.toNanos(), Math.min(SHARE * costNs, pauseMax.toNanos()));
    if (runningSinceNs.isEmpty() && !recent) {
      expired = false;
      runningSinceNs = OptionalLong.of(now);
      long seen = changes;
      threads.execute(() -> run(context, now, seen));
    }
  }

  /** The next refresh starts a reading, however recent the last one is. */
  synchronized void expire() {
    expired = true;
  }

  /** What it reads has changed. This starts no reading. */
  synchronized void noteChange() {
    changes++;
  }

  synchronized long changes() {
    return changes;
  }

  /** Whether the last reading began before one of that many {@link #changes}. */
  synchronized boolean predates(long count) {
    return changesSeen < count;
  }

  private void run(Object context, long beganNs, long seen) {
    Thread.currentThread().setName(name);
    Optional<T> value = Optional.empty();
    Message error = Message.of("health.check.internal-error", "internal error");
    try {
      value = Optional.of(read.call());
    } catch (IOException
        | UncheckedIOException
        | Refused
        | InvalidInput
        | CorosyncUnavailable expected) {
      error = ErrorText.message(expected);
    } catch (Exception defect) {
      LOG.error("{} failed", name, defect);
      error = Message.of("health.check.defect", "internal error, see 'journalctl -u quorate-api'");
    } finally {
      finish(new Reading<>(context, beganNs, nanos.getAsLong() - beganNs, value, error), seen);
    }
  }

  private synchronized void finish(Reading<T> reading, long seen) {
    changesSeen = seen;
    costNs = last == null ? 0 : Math.min(last.tookNs(), reading.tookNs());
    last = reading;
    runningSinceNs = OptionalLong.empty();
    notifyAll();
  }

  /**
   * Waits for the running reading, at most until a time of {@link System#nanoTime}.
   *
   * @return whether it has ended
   */
  public synchronized boolean await(long deadlineNs) throws InterruptedException {
    Reading<T> before = last;
    for (long left = deadlineNs - System.nanoTime();
        !hasEndedSince(before) && left > 0;
        left = deadlineNs - System.nanoTime()) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
    }
    return hasEndedSince(before);
  }

  /** Another caller may have started the next reading already. */
  private boolean hasEndedSince(@Nullable Reading<T> before) {
    return runningSinceNs.isEmpty() || !Objects.equals(last, before);
  }

  /** The last reading, unless it had another context or the next one has run for too long. */
  public synchronized Optional<Reading<T>> valid(Object context, Duration patience) {
    return Optional.ofNullable(last)
        .filter(reading ->
            Objects.equals(reading.context(), context) && running().compareTo(patience) <= 0);
  }

  synchronized boolean isIdle() {
    return runningSinceNs.isEmpty();
  }

  /** How long the current reading has run; zero if none runs. */
  public synchronized Duration running() {
    return runningSinceNs.isEmpty()
        ? Duration.ZERO
        : Duration.ofNanos(nanos.getAsLong() - runningSinceNs.getAsLong());
  }
}
