package org.quorate.api.rest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.quorate.api.ApiException;
import org.quorate.model.Message;

/**
 * Throttles password guessing. Refusals are delayed, and each address has a limited number of
 * concurrent logins; further ones queue, such as those of a tool that logs in for each of its
 * tasks.
 */
final class LoginThrottle {
  /** With the delay of a refusal, some 7 guesses a second. */
  static final int AT_ONCE = 20;

  /** Most clients give up sooner. */
  static final Duration PATIENCE = Duration.ofSeconds(10);

  /** Addresses share this many groups, which also bounds an attacker with many addresses. */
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
   * Waits for a slot for the address; {@link #leave} releases it.
   *
   * @throws ApiException status 429 on timeout
   */
  void enter(String address) throws InterruptedException {
    if (!of(address).tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new ApiException(
          429,
          Message.of(
              "access.login-limit",
              "Too many concurrent logins from {address}: try again later",
              address));
    }
  }

  void leave(String address) {
    of(address).release();
  }

  private Semaphore of(String address) {
    return places.get(Math.floorMod(address.hashCode(), GROUPS));
  }
}
