package org.quorate.api.access;

import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.access.login.LoginLog;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.model.UserId;

/** The answer to a successful login of any kind. */
public final class LoginReply {

  private final Sessions sessions;
  private final AccessStore users;
  private final LoginLog log;
  private final Supplier<Optional<String>> clusterName;

  LoginReply(
      Sessions sessions, AccessStore users, LoginLog log, Supplier<Optional<String>> clusterName) {
    this.sessions = sessions;
    this.users = users;
    this.log = log;
    this.clusterName = clusterName;
  }

  /** Logs the login, and returns a ticket, its CSRF token and the user's privileges. */
  LoginAnswer startSession(UserId user) {
    log.success("successful auth for user '" + user + "'");
    return new LoginAnswer(
        user,
        sessions.ticket(user),
        sessions.csrf(user),
        clusterName.get().orElse(null),
        Capabilities.of(users.decision().anywhere(user)),
        false);
  }
}
