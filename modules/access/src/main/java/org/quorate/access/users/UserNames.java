package org.quorate.access.users;

import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;

/** Validates the user IDs that clients send. */
public final class UserNames {
  private UserNames() {}

  /**
   * Parses the user in a path variable or parameter; token IDs are refused.
   *
   * @throws Refused naming the parameter
   */
  public static UserId parse(String parameter, String text) {
    UserId user;
    try {
      user = UserId.parse(text);
    } catch (InvalidInput malformed) {
      throw Refused.parameter(parameter, ErrorText.message(malformed));
    }
    if (user.isToken()) {
      throw Refused.parameter(
          parameter,
          Message.of("access.token-not-user", "'{token}' is an API token: specify its user", user));
    }
    if (!user.fitsInList()) {
      throw Refused.parameter(
          parameter,
          Message.of(
              "access.user-name-comma",
              "a user name must not contain a comma, which is the list separator"));
    }
    return user;
  }
}
