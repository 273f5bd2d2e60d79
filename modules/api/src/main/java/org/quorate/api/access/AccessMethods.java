package org.quorate.api.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.access.login.LoginLog;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.login.Realms;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.session.Tickets;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.Factor;
import org.quorate.access.tfa.FactorRequirement;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.users.AccessPath;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** Logging in, and the realms that know passwords. */
public final class AccessMethods implements MethodSet {
  /** Users from a directory or an OpenID provider may have ids of over 64 characters. */
  private static final int MAX_USER_ID = 160;

  private static final Parameters LOGIN =
      Parameters.builder()
          .required(
              "username", Type.text(MAX_USER_ID), "NAME@REALM, or NAME with the parameter realm")
          .required("password", Type.text(4096), "The password, or a valid ticket to renew it")
          .optional("realm", Type.text(32), "Added to a user name that has none")
          .optional("otp", Type.text(512), "A code of the second factor, where there is one")
          .optional(
              "tfa-challenge",
              Type.text(Tickets.HALF_MAX),
              "The ticket of the first answer; the password is the second factor then")
          .optional("path", Type.text(256), "Only check the privileges on this path")
          .optional("privs", Type.LIST, "The privileges to be checked")
          .requires("path", "privs")
          .requires("privs", "path")
          .optional("new-format", Type.BOOLEAN, "Always taken as 1")
          .build();

  private static final Parameters PASSWORD =
      Parameters.builder()
          .required("userid", Type.text(3, 64), "NAME@pve")
          .required("password", Type.text(8, PveRealm.MAX_PASSWORD), "The new password")
          .optional(
              "confirmation-password",
              Type.text(4096),
              "The caller's own password; root@pam needs none")
          .build();

  private final Sessions sessions;
  private final Realms realms;
  private final AccessStore users;
  private final PveRealm pve;
  private final SecondFactors factors;
  private final LoginLog log;
  private final Welcome welcome;
  private final PasswordConfirmation confirmation;

  /**
   * @param log takes every login
   */
  public AccessMethods(
      Sessions sessions,
      Realms realms,
      PveRealm pve,
      AccessStore users,
      SecondFactors factors,
      LoginLog log,
      Welcome welcome,
      PasswordConfirmation confirmation) {
    this.sessions = sessions;
    this.realms = realms;
    this.pve = pve;
    this.users = users;
    this.factors = factors;
    this.log = log;
    this.welcome = welcome;
    this.confirmation = confirmation;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/access/ticket",
            "Create or renew an authentication ticket.",
            LOGIN,
            Permission.world(),
            this::login),
        new Method(
            Verb.GET,
            "/access/ticket",
            "Answers nothing; for clients that ask before they log in.",
            Parameters.none(),
            Permission.world(),
            call -> null),
        new Method(
            Verb.GET,
            "/access",
            "What there is about access.",
            Parameters.none(),
            Permission.anyUser(),
            call ->
                Stream.of(
                        "acl",
                        "domains",
                        "groups",
                        "openid",
                        "password",
                        "permissions",
                        "roles",
                        "tfa",
                        "ticket",
                        "users")
                    .map(name -> Map.of("subdir", name))
                    .toList()),
        new Method(
            Verb.PUT,
            "/access/password",
            "Change a user's password.",
            PASSWORD,
            new UserRights(users).password(),
            this::changePassword));
  }

  private @Nullable Object changePassword(Call call) throws InterruptedException {
    UserId user = AccessParameters.user(call.string("userid"));
    UserFile file = users.file();

    var unused = AccessParameters.known(file, user);
    if (!user.realm().equals(PveRealm.NAME)) {
      throw ApiException.parameter(
          "userid", "users of the realm pam have the host's password: change it with 'passwd'");
    }
    AccessParameters.confirmPassword(confirmation, call, "confirmation-password");
    pve.set(user.name(), call.string("password"));
    return null;
  }

  private @Nullable Object login(Call call) {
    String name = call.string("username");
    String full =
        name.indexOf('@') >= 0
            ? name
            : name + "@" + call.optional("realm").orElse(UserId.ROOT.realm());
    return entered(users.spelled(full, realms::ignoresCase), call);
  }

  private Object entered(String full, Call call) {
    Answer answer = answer(full, call);
    if (answer instanceof Answer.Half(UserId user, Secret ticket)) {
      return Map.of("username", user.toString(), "ticket", ticket.reveal(), "NeedTFA", 1);
    }
    if (answer instanceof Answer.Refused(String refusal)) {
      log.refused(call.client(), full, refusal);

      throw new ApiException(401, "authentication failure");
    }
    UserId user = UserId.parse(full);
    if (call.optional("path").isPresent()) {
      String path = AccessPath.normal(call.string("path"));
      if (!user.equals(UserId.ROOT)
          && !users.decision().on(user, path).keySet().containsAll(call.list("privs"))) {
        throw new ApiException(403, "Permission check failed (" + path + ")");
      }
      return Map.of("username", user.toString());
    }
    log.success("successful auth for user '" + user + "'");
    return welcome.reply(user);
  }

  /** How far a login has come. */
  private sealed interface Answer {
    record In() implements Answer {}

    /** The password was right; a second factor is missing. */
    record Half(UserId user, Secret ticket) implements Answer {}

    record Refused(String reason) implements Answer {}
  }

  private Answer answer(String full, Call call) {
    String password = call.string("password");
    boolean second = call.optional("tfa-challenge").isPresent();
    @Nullable String refusal = second ? known(full) : refusal(full, password, call.client());
    if (refusal != null) {
      return new Answer.Refused(refusal);
    }
    UserId user = UserId.parse(full);
    if (second) {
      return sessions
          .challenge(user, call.string("tfa-challenge"))
          .map(asked -> code(user, password, asked))
          .orElseGet(() -> new Answer.Refused("invalid ticket"));
    }
    boolean byTicket = password.startsWith("PVE:");
    if (byTicket && sessions.find(password).filter(user::equals).isEmpty()) {
      return new Answer.In(); // root@pam makes a ticket for another user.
    }
    boolean required = new RealmFile(users).requiresSecondFactor(user.realm());
    return switch (FactorRequirement.of(users, user, required)) {
      case FactorRequirement.None() -> {
        factors.recordEarlierOverride(user);
        yield new Answer.In();
      }
      // Also at a renewal, or a session from before the requirement would never end.
      case FactorRequirement.Unsatisfiable(String reason) -> new Answer.Refused(reason);
      case FactorRequirement.OneOf(List<Factor> own) ->
          byTicket ? new Answer.In() : secondFactor(user, own, call);
    };
  }

  private Answer secondFactor(UserId user, List<Factor> own, Call call) {
    return call.optional("otp")
        .map(code -> code(user, code, Map.of()))
        .orElseGet(
            () ->
                new Answer.Half(
                    user, Secret.of(sessions.halfTicket(user, factors.challenge(own)))));
  }

  private Answer code(UserId user, String code, Map<?, ?> asked) {
    if (factors.lockedUntil(user) > 0) {
      return new Answer.Refused("too many wrong codes; see 'pveum user tfa unlock'");
    }
    return factors.accepts(user, code, asked)
        ? new Answer.In()
        : new Answer.Refused("wrong second factor");
  }

  /** Null when there is such a user, who may come in. */
  private @Nullable String known(String full) {
    try {
      UserId user = UserId.parse(full);
      return user.isToken() || !users.active(user) ? "no such user" : null;
    } catch (InvalidInput malformed) {
      return "no such user";
    }
  }

  /** Null when the password, or the ticket in its place, is right. */
  private @Nullable String refusal(String full, String password, String client) {
    String unknown = known(full);
    if (unknown != null) {
      return unknown;
    }
    UserId user = UserId.parse(full);
    if (password.startsWith("PVE:")) {
      // root@pam's ticket may make tickets for other users.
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
