package org.quorate.guest.process;

import java.time.Duration;

/**
 * The pauses of one wait. They grow with the time that it took so far: a wait of hours asks rarely,
 * and a short one is hardly prolonged.
 */
public final class PollBackoff {
  private static final Duration SHORTEST = Duration.ofMillis(1);

  /** How often it is asked in as much time as it took so far. */
  private static final int PAUSES = 25;

  private final long beganNanos = System.nanoTime();
  private final Duration longest;

  public PollBackoff(Duration longest) {
    this.longest = longest;
  }

  /** Sleeps until it is time to ask again. */
  public void pause() throws InterruptedException {
    Duration pause =
        Duration.ofNanos(System.nanoTime() - beganNanos).dividedBy(PAUSES).plus(SHORTEST);
    Thread.sleep(pause.compareTo(longest) < 0 ? pause : longest);
  }
}
