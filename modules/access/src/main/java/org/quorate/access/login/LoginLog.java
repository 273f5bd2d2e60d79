package org.quorate.access.login;

import org.quorate.model.Quoted;

/** The log of login attempts. */
public interface LoginLog {
  /**
   * Logs a failed login in the format that log watchers (crowdsec, fail2ban) match: {@code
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

  /** Logs a successful login to the cluster log. */
  void success(String line);
}
