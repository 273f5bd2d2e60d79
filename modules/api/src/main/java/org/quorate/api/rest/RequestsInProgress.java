package org.quorate.api.rest;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.model.Message;
import org.quorate.model.UserId;

/**
 * Limits the requests that one user has in progress. Each holds one of the server's connections,
 * and long polls, uploads and forwarded calls hold it for long. A user's tokens count to the user.
 */
final class RequestsInProgress {
  /** A fifth of {@link RestServer#MAX_CONNECTIONS}; a browser tab holds up to six. */
  static final int MAX_PER_USER = 200;

  /** Has no entry for a user without requests. */
  private final Map<UserId, Integer> counts = new HashMap<>();

  /**
   * Runs a request. root@pam has no limit, because the nodes call each other as root@pam.
   *
   * @param caller null without a login, where {@link LoginThrottle} limits
   * @throws ApiException status 429 at the limit
   */
  @Nullable Object run(@Nullable UserId caller, Supplier<@Nullable Object> request) {
    if (caller == null || caller.equals(UserId.ROOT)) {
      return request.get();
    }
    UserId user = caller.owner();
    enter(user);
    try {
      return request.get();
    } finally {
      leave(user);
    }
  }

  private synchronized void enter(UserId user) {
    if (counts.getOrDefault(user, 0) >= MAX_PER_USER) {
      throw new ApiException(
          429,
          Message.of(
              "request.user-limit",
              "user '{user}' has {max} requests in progress on this node, the limit per user: try again later",
              user,
              MAX_PER_USER));
    }
    counts.merge(user, 1, Integer::sum);
  }

  private synchronized void leave(UserId user) {
    counts.computeIfPresent(user, (same, count) -> count == 1 ? null : count - 1);
  }
}
