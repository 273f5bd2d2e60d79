package org.quorate.access.login;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;

/**
 * Requires a caller to confirm a change with their password, because a session may be stolen or
 * left open. A wrong password is logged and delayed like a failed login.
 */
public final class PasswordConfirmation {
  /** Together with the refusal delay, this allows one guess per second for each user and node. */
  private static final int AT_ONCE = 3;

  /** Most clients give up sooner. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Realms realms;
  private final LoginLog log;
  private final Duration refusalDelay;

  /** One entry for each user who has confirmed since the daemon started. */
  private final Map<UserId, Semaphore> places = new ConcurrentHashMap<>();

  /**
   * @param refusalDelay how long after its check a wrong password is refused
   */
  public PasswordConfirmation(Realms realms, LoginLog log, Duration refusalDelay) {
    this.realms = realms;
    this.log = log;
    this.refusalDelay = refusalDelay;
  }

  /**
   * * Refuses unless it is the caller's password. root@pam needs none.
   *
   * @param client the caller's address
   * @param parameter the name under which a refusal reports the password
   * @throws Refused when it is wrong, or while too many of the user's checks are in progress
   */
  public void require(UserId caller, String client, String parameter, String password)
      throws InterruptedException {
    if (caller.equals(UserId.ROOT)) {
      return;
    }
    // A missing password is not a guess, and must not get the client's address banned.

    if (password.isEmpty() || !isRight(caller, client, password)) {
      throw Refused.parameter(
          parameter, Message.of("access.password-incorrect", "your current password is incorrect"));
    }
  }

  /** The permit is held during the delay, so a client gains nothing by disconnecting early. */
  private boolean isRight(UserId user, String client, String password) throws InterruptedException {

    Semaphore place = places.computeIfAbsent(user, first -> new Semaphore(AT_ONCE, true));
    if (!place.tryAcquire(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
      throw new Refused(
          Refused.Reason.LIMIT,
          Message.of(
              "access.password-check-limit",
              "Too many concurrent password checks for user '{user}': try again later",
              user));
    }
    try {
      String refusal = realms.wrong(user, password, client);
      if (refusal != null) {
        log.refused(client, user.toString(), refusal);
        Thread.sleep(refusalDelay);
      }
      return refusal == null;
    } finally {
      place.release();
    }
  }
}
