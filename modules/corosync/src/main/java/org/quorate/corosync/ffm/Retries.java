package org.quorate.corosync.ffm;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a request that corosync answered with TRY_AGAIN: flow control, or a membership change,
 * which lasts as long as the detection of a lost node (2.2 times the token timeout).
 */
public final class Retries {
  /** Flow control usually ends within a few rotations of the token. */
  static final int FAST_TRIES = 50;

  static final long FAST_PAUSE_MICROS = 200;

  /** The same retries as pmxcfs, so that mixed clusters behave alike: 100 times 100 ms. */
  public static final Duration USUAL_LIMIT = Duration.ofSeconds(10);

  static final long SLOW_PAUSE_MICROS = 100_000;

  /**
   * A running Corosync may refuse a connection once; a stopped one is detected within a fifth of a
   * second.
   */
  static final int CONNECT_TRIES = 10;

  static final long CONNECT_PAUSE_MILLIS = 20;

  private Retries() {}

  /**
   * Like {@link #patiently}, but also retries a few times if Corosync does not seem to be
   * listening.
   */
  public static CsResult connecting(Supplier<CsResult> connect) {
    CsResult result = patiently(connect);
    for (int tries = 1; tries < CONNECT_TRIES && result.equals(CsResult.LIBRARY); tries++) {
      try {
        TimeUnit.MILLISECONDS.sleep(CONNECT_PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return result;
      }
      result = patiently(connect);
    }
    return result;
  }

  /**
   * Returns the first answer that is not TRY_AGAIN, or TRY_AGAIN after about 10 s, or at once when
   * the thread is interrupted (it stays interrupted).
   */
  public static CsResult patiently(Supplier<CsResult> request) {
    return patiently(request, USUAL_LIMIT);
  }

  /** As {@link #patiently(Supplier)}, with pauses that add up to this limit. */
  public static CsResult patiently(Supplier<CsResult> request, Duration limit) {
    long slowTries = TimeUnit.MICROSECONDS.convert(limit) / SLOW_PAUSE_MICROS;
    CsResult result = request.get();
    for (long tries = 0; tries < FAST_TRIES + slowTries; tries++) {
      if (result.code() != CsResult.TRY_AGAIN.code()) {
        return result;
      }
      try {
        TimeUnit.MICROSECONDS.sleep(tries < FAST_TRIES ? FAST_PAUSE_MICROS : SLOW_PAUSE_MICROS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return result;
      }
      result = request.get();
    }
    return result;
  }
}
