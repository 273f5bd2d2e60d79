package org.quorate.access.realm;

/** Checks a password with the realm that stores it. */
@FunctionalInterface
public interface PasswordCheck {
  /** The result of a check. */
  sealed interface Answer {
    record Right() implements Answer {}

    /**
     * The realm rejected the password.
     *
     * @param reason its message, for the log only
     */
    record Wrong(String reason) implements Answer {}
  }

  /**
   * Checks a password; may block for seconds, as realms delay wrong ones.
   *
   * @param user the name without the realm
   * @param client the address that the user comes from
   */
  Answer check(String user, String password, String client);
}
