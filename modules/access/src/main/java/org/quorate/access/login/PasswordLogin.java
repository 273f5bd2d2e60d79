package org.quorate.access.login;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.Factor;
import org.quorate.access.tfa.FactorRequirement;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.users.AccessPath;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** Authenticates users by password or ticket, and by a second factor where one is required. */
public final class PasswordLogin {

  private final AccessStore users;
  private final RealmFile realmFile;
  private final Realms realms;
  private final Sessions sessions;
  private final SecondFactors factors;
  private final LoginLog log;

  public PasswordLogin(
      AccessStore users,
      RealmFile realmFile,
      Realms realms,
      Sessions sessions,
      SecondFactors factors,
      LoginLog log) {
    this.users = users;
    this.realmFile = realmFile;
    this.realms = realms;
    this.sessions = sessions;
    this.factors = factors;
    this.log = log;
  }

  /**
   * What a client sends.
   *
   * @param user {@code NAME@REALM}, or only the name
   * @param realm for a name without one; the default is {@code pam}
   * @param password the password, a ticket, or with {@code challenge} the second factor
   * @param otp the second factor, when it comes together with the password
   * @param challenge the ticket of {@link Result.SecondFactorRequired}
   * @param client its address
   */
  public record Attempt(
      String user,
      Optional<String> realm,
      String password,
      Optional<String> otp,
      Optional<String> challenge,
      String client) {
    @Override
    public String toString() {
      return "login from " + client;
    }
  }

  /** An attempt that was not refused. */
  public sealed interface Result {
    /** The user has passed all required factors. */
    record Authenticated(UserId user) implements Result {}

    /** The password was correct; the ticket is valid only for sending the second factor. */
    record SecondFactorRequired(UserId user, Secret ticket) implements Result {}
  }

  /** The progress of a login. */
  private sealed interface Answer {
    record In() implements Answer {}

    /** The password was correct; a second factor is missing. */
    record Half(UserId user, Secret ticket) implements Answer {}

    record Failed(String reason) implements Answer {}
  }

  /**
   * Checks an attempt.
   *
   * @throws Refused when it fails; only the log has the reason
   */
  public Result authenticate(Attempt attempt) {
    String name = attempt.user();
    String given =
        name.indexOf('@') >= 0 ? name : name + "@" + attempt.realm().orElse(UserId.ROOT.realm());
    String full = users.spelled(given, realms::ignoresCase);
    return switch (answer(full, attempt)) {
      case Answer.In() -> new Result.Authenticated(UserId.parse(full));
      case Answer.Half(UserId user, Secret ticket) -> new Result.SecondFactorRequired(user, ticket);
      case Answer.Failed(String reason) -> {
        log.refused(attempt.client(), full, reason);
        throw new Refused(
            Refused.Reason.UNAUTHENTICATED,
            Message.of("access.login-failed", "authentication failure"));
      }
    };
  }

  /** Refuses unless the user holds all these privileges on the path. */
  public void requirePrivileges(UserId user, String path, List<String> privileges) {
    String normal = AccessPath.normal(path);
    if (!user.equals(UserId.ROOT)
        && !users.decision().on(user, normal).keySet().containsAll(privileges)) {
      throw Refused.denied(Message.verbatim(normal));
    }
  }

  private Answer answer(String full, Attempt attempt) {
    String password = attempt.password();
    boolean second = attempt.challenge().isPresent();
    @Nullable String refusal = second ? known(full) : refusal(full, password, attempt.client());
    if (refusal != null) {
      return new Answer.Failed(refusal);
    }
    UserId user = UserId.parse(full);
    if (second) {
      return sessions
          .challenge(user, attempt.challenge().orElseThrow())
          .map(asked -> code(user, password, asked))
          .orElseGet(() -> new Answer.Failed("invalid ticket"));
    }
    boolean byTicket = password.startsWith("PVE:");
    if (byTicket && sessions.find(password).filter(user::equals).isEmpty()) {
      return new Answer.In(); // root@pam creates a ticket for another user.
    }
    boolean required = realmFile.requiresSecondFactor(user.realm());
    return switch (FactorRequirement.of(users, user, required)) {
      case FactorRequirement.None() -> {
        factors.recordEarlierOverride(user);
        yield new Answer.In();
      }
      // Also at a renewal, or a session from before the requirement would never end.
      case FactorRequirement.Unsatisfiable(String reason) -> new Answer.Failed(reason);
      case FactorRequirement.OneOf(List<Factor> own) ->
          byTicket ? new Answer.In() : secondFactor(user, own, attempt);
    };
  }

  private Answer secondFactor(UserId user, List<Factor> own, Attempt attempt) {
    return attempt
        .otp()
        .map(code -> code(user, code, Map.of()))
        .orElseGet(() ->
            new Answer.Half(user, Secret.of(sessions.halfTicket(user, factors.challenge(own)))));
  }

  private Answer code(UserId user, String code, Map<?, ?> asked) {
    if (factors.lockedUntil(user) > 0) {
      return new Answer.Failed("too many failed two-factor attempts; see 'pveum user tfa unlock'");
    }
    return factors.accepts(user, code, asked)
        ? new Answer.In()
        : new Answer.Failed("wrong second factor");
  }

  /** Null when the user exists and may log in. */
  private @Nullable String known(String full) {
    try {
      UserId user = UserId.parse(full);
      return user.isToken() || !users.active(user) ? "no such user" : null;
    } catch (InvalidInput malformed) {
      return "no such user";
    }
  }

  /** Null when the password, or the ticket given instead, is valid. */
  private @Nullable String refusal(String full, String password, String client) {
    String unknown = known(full);
    if (unknown != null) {
      return unknown;
    }
    UserId user = UserId.parse(full);
    if (password.startsWith("PVE:")) {
      // A ticket of root@pam may create tickets for other users.
      return sessions
              .find(password)
              .filter(who -> who.equals(user) || who.equals(UserId.ROOT))
              .isPresent()
          ? null
          : "invalid ticket";
    }
    return realms.wrong(user, password, client);
  }
}
