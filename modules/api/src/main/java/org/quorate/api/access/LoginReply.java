package org.quorate.api.access;

import java.util.LinkedHashMap;
import java.util.Map;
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
  Map<String, Object> startSession(UserId user) {
    log.success("successful auth for user '" + user + "'");
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("username", user.toString());
    out.put("ticket", sessions.ticket(user));
    out.put("CSRFPreventionToken", sessions.csrf(user));
    clusterName.get().ifPresent(cluster -> out.put("clustername", cluster));
    out.put("cap", Capabilities.of(users.decision().anywhere(user)));
    return out;
  }
}
