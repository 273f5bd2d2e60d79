package org.quorate.api.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.quorate.api.ApiException;

/**
 * Has passwords guessed slowly. A refusal is sent late, and of one address only so many logins are
 * checked or refused at once; more wait for their turn, as those of a tool that logs in for each of
 * its tasks.
 */
final class LoginThrottle {
  /** With the delay of a refusal, some 7 guesses a second. */
  static final int AT_ONCE = 20;

  /** Most clients give up sooner. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  /** However many addresses somebody has, they share these. */
  private static final int GROUPS = 256;

  private final List<Semaphore> places = new ArrayList<>();
  private final Duration patience;

  LoginThrottle(int atOnce, Duration patience) {
    this.patience = patience;
    for (int i = 0; i < GROUPS; i++) {
      places.add(new Semaphore(atOnce, true));
    }
  }

  /**
   * Waits for the address's turn; {@link #leave} ends it.
   *
   * @throws ApiException status 429 when it does not come in time
   */
  void enter(String address) throws InterruptedException {
    if (!of(address).tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new ApiException(429, "Too many logins at once from " + address + ": try again later");
    }
  }

  void leave(String address) {
    of(address).release();
  }

  private Semaphore of(String address) {
    return places.get(Math.floorMod(address.hashCode(), GROUPS));
  }
}
