package org.quorate.access.session;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.access.account.RemovedUsers;
import org.quorate.access.store.AccessStore;
import org.quorate.access.token.ApiTokens;
import org.quorate.linux.tls.TicketKeys;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import tools.jackson.databind.json.JsonMapper;

/** Issues and checks tickets with the current keys and time. */
public final class Sessions {
  private final Supplier<TicketKeys> keys;
  private final AccessStore users;
  private final ApiTokens tokens;
  private final InstantSource clock;

  public Sessions(
      Supplier<TicketKeys> keys, AccessStore users, ApiTokens tokens, InstantSource clock) {
    this.users = users;
    this.keys = keys;
    this.tokens = tokens;
    this.clock = clock;
  }

  /**
   * The ticket's user.
   *
   * @throws Refused when the ticket is invalid, or there are no keys
   */
  public UserId user(String ticket) {
    UserId user =
        holder(ticket)
            .orElseThrow(() ->
                new Refused(
                    Refused.Reason.UNAUTHENTICATED,
                    Message.of("access.ticket-invalid", "permission denied - invalid PVE ticket")));
    requireActive(user);
    return user;
  }

  /** Refuses a user or token that does not exist, is disabled or has expired; root@pam too. */
  public void requireActive(UserId user) {
    if (!users.active(user)) {
      throw new Refused(
          Refused.Reason.UNAUTHENTICATED,
          Message.of(
              "access.user-inactive", "'{user}' does not exist, is disabled or has expired", user));
    }
  }

  /**
   * The identity of an API token.
   *
   * @param text {@code USER@REALM!NAME=SECRET}
   * @throws Refused when the token is invalid
   */
  public UserId token(String text) {
    return tokens
        .find(text)
        .orElseThrow(() ->
            new Refused(
                Refused.Reason.UNAUTHENTICATED,
                Message.of("access.token-invalid", "permission denied - invalid API token")));
  }

  public Optional<UserId> find(String ticket) {
    return holder(ticket).filter(users::active);
  }

  private Optional<UserId> holder(String ticket) {
    return Tickets.check(ticket, now(), keys.get())
        .filter(user -> Tickets.issued(ticket) >= RemovedUsers.ticketsValidFrom(users, user));
  }

  /** Refuses a change that does not carry the user's CSRF token. */
  public void requireCsrf(UserId user, String token) {
    if (!Tickets.isCsrfOf(user, token, now(), keys.get())) {
      throw new Refused(
          Refused.Reason.UNAUTHENTICATED,
          Message.of("access.csrf-invalid", "Permission denied - invalid csrf token"));
    }
  }

  public String ticket(UserId user) {
    long time = Math.max(now(), RemovedUsers.ticketsValidFrom(users, user));
    return Tickets.issue(user, time, keys.get());
  }

  /** See {@link Tickets#half}. */
  public String halfTicket(UserId user, Map<String, Object> challenge) {
    return Tickets.half(user, JsonMapper.shared().writeValueAsString(challenge), now(), keys.get());
  }

  /** The challenge in a half ticket; empty when it is not a valid half ticket of this user. */
  public Optional<Map<?, ?>> challenge(UserId user, String ticket) {
    return Tickets.isHalfOf(user, ticket, now(), keys.get())
        ? Optional.of(JsonMapper.shared().readValue(Tickets.challenge(ticket), Map.class))
        : Optional.empty();
  }

  public String csrf(UserId user) {
    return Tickets.csrf(user, now(), keys.get());
  }

  /** Signs a text with a key that only the cluster's nodes have. */
  public byte[] signed(byte[] text) {
    return Tickets.mac(text, keys.get());
  }

  /** In seconds since 1970. */
  public long now() {
    return clock.instant().getEpochSecond();
  }
}
