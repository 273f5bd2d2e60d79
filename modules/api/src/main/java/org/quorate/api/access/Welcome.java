package org.quorate.api.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.quorate.access.login.Capabilities;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.Roles;
import org.quorate.model.UserId;

/** What somebody gets who has proven who he is, however he did it. */
public final class Welcome {
  private final Sessions sessions;
  private final AccessStore users;
  private final Supplier<Optional<String>> clusterName;

  public Welcome(Sessions sessions, AccessStore users, Supplier<Optional<String>> clusterName) {
    this.sessions = sessions;
    this.users = users;
    this.clusterName = clusterName;
  }

  /** A ticket, its CSRF token, and what the user may. */
  public Map<String, Object> reply(UserId user) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("username", user.toString());
    out.put("ticket", sessions.ticket(user));
    out.put("CSRFPreventionToken", sessions.csrf(user));
    clusterName.get().ifPresent(cluster -> out.put("clustername", cluster));
    out.put("cap", Capabilities.of(held(user)));
    return out;
  }

  /** Everything that the user may anywhere. */
  private Set<String> held(UserId user) {
    if (user.equals(UserId.ROOT)) {
      return Roles.PRIVILEGES;
    }
    PrivilegeResolver decision = users.decision();
    return decision.paths().stream()
        .flatMap(path -> decision.on(user, path).keySet().stream())
        .collect(Collectors.toSet());
  }
}
