package org.quorate.api.access;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.access.account.UserEditor;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.login.PasswordLogin;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.session.Tickets;
import org.quorate.access.store.AccessStore;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Secret;
import org.quorate.model.UserId;

/** The login methods, and the realms that authenticate passwords. */
final class AccessMethods implements MethodSet {
  /** Users from a directory or an OpenID provider may have ids of over 64 characters. */
  private static final int MAX_USER_ID = 160;

  private static final Parameters LOGIN =
      Parameters.builder()
          .required(
              "username",
              Type.text(MAX_USER_ID),
              "User ID: NAME@REALM, or NAME together with the 'realm' parameter")
          .required("password", Type.text(4096), "The password, or a valid ticket to renew it")
          .optional("realm", Type.text(32), "Realm to use if the user name does not include one")
          .optional(
              "otp", Type.text(512), "One-time code, if the user has two-factor authentication")
          .optional(
              "tfa-challenge",
              Type.text(Tickets.HALF_MAX),
              "Challenge ticket from the first login step; 'password' then carries the second factor")
          .optional(
              "path",
              Type.text(256),
              "ACL path, such as /vms/100: only verify the user's privileges on it, without"
                  + " creating a ticket")
          .optional("privs", Type.LIST, "Privileges to verify")
          .requires("path", "privs")
          .requires("privs", "path")
          .optional("new-format", Type.BOOLEAN, "Ignored; always treated as 1")
          .build();

  private static final Parameters PASSWORD =
      Parameters.builder()
          .required("userid", Type.text(3, 64), "NAME@pve")
          .required("password", Type.text(8, PveRealm.MAX_PASSWORD), "The new password")
          .optional(
              "confirmation-password",
              Type.text(4096),
              "The caller's current password; not required for root@pam")
          .build();

  private final AccessStore users;
  private final PasswordLogin logins;
  private final LoginReply reply;
  private final UserEditor editor;
  private final PasswordConfirmation confirmation;

  AccessMethods(
      AccessStore users,
      PasswordLogin logins,
      LoginReply reply,
      UserEditor editor,
      PasswordConfirmation confirmation) {
    this.users = users;
    this.logins = logins;
    this.reply = reply;
    this.editor = editor;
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
            Answering.with(LoginAnswer.class, this::login)),
        new Method(
            Verb.GET,
            "/access/ticket",
            "Return nothing. Provided for clients that call it before logging in.",
            Parameters.none(),
            Permission.world(),
            call -> null),
        new Method(
            Verb.GET,
            "/access",
            "Directory index.",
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
    editor.setPassword(
        AccessParameters.user(call),
        call.string("password"),
        () -> AccessParameters.confirmPassword(confirmation, call, "confirmation-password"));
    return null;
  }

  private LoginAnswer login(Call call) {
    PasswordLogin.Attempt attempt =
        new PasswordLogin.Attempt(
            call.string("username"),
            call.optional("realm"),
            call.string("password"),
            call.optional("otp"),
            call.optional("tfa-challenge"),
            call.client());
    return switch (logins.authenticate(attempt)) {
      case PasswordLogin.Result.SecondFactorRequired(UserId user, Secret ticket) ->
          LoginAnswer.challenge(user, ticket);
      case PasswordLogin.Result.Authenticated(UserId user) ->
          call.optional("path").isPresent() ? verified(call, user) : reply.startSession(user);
    };
  }

  /** With {@code path} the client only asks about privileges, and gets no ticket. */
  private LoginAnswer verified(Call call, UserId user) {
    logins.requirePrivileges(user, call.string("path"), call.list("privs"));
    return LoginAnswer.verified(user);
  }
}
