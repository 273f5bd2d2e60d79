package org.quorate.access.login;

import org.quorate.model.Quoted;

/** Where logins are written down. */
public interface LoginLog {
  /**
   * A failed login, in the words that log watchers (crowdsec, fail2ban) count: {@code
   * authentication failure; rhost=… user=… msg=…}.
   */
  void failure(String line);

  /** Logs a failed login. Neither name nor reason can add a field that log watchers would read. */
  default void refused(String client, String user, String reason) {
    failure(
        "authentication failure; rhost="
            + client
            + " user="
            + Quoted.of(user).replace(' ', '?')
            + " msg="
            + Quoted.of(reason).replace("rhost=", "rhost?"));
  }

  /** A successful one, for the cluster log. */
  void success(String line);
}
