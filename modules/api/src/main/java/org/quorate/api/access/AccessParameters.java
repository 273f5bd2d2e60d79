package org.quorate.api.access;

import java.util.Optional;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Type;
import org.quorate.model.InvalidInput;
import org.quorate.model.UserId;

/** Names and types that the methods of users, groups and roles share. */
final class AccessParameters {
  static final String GROUPS = "/access/groups";
  static final Type COMMENT = Type.text(4096);
  static final Type EXPIRE = Type.integer(0, 999_999_999_999L);

  /** Names of groups and roles. */
  static final Type NAME = Type.matching("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private AccessParameters() {}

  /** As {@link #user(String, String)} of {@code userid}. */
  static UserId user(String text) {
    return user("userid", text);
  }

  /**
   * The user that a path's variable or a parameter names; no token.
   *
   * @throws ApiException status 400 for the parameter
   */
  static UserId user(String parameter, String text) {
    UserId user;
    try {
      user = UserId.parse(text);
    } catch (InvalidInput malformed) {
      throw ApiException.parameter(parameter, String.valueOf(malformed.getMessage()));
    }
    if (user.isToken()) {
      throw ApiException.parameter(parameter, "'" + user + "' is a token: name its user");
    }
    if (!user.fitsInList()) {
      throw ApiException.parameter(
          parameter, "a user's name has no comma: lists of users are written with them");
    }
    return user;
  }

  /** root@pam is there without a line of its own. */
  static UserEntry.User known(UserFile file, UserId user) {
    return file.user(user)
        .or(
            () ->
                Optional.of(user)
                    .filter(UserId.ROOT::equals)
                    .map(root -> UserEntry.User.of(root, true)))
        .orElseThrow(() -> ApiException.failed("no such user ('" + user + "')"));
  }

  /** Refuses unless the parameter is the caller's own password. */
  static void confirmPassword(PasswordConfirmation confirmation, Call call, String parameter)
      throws InterruptedException {
    confirmation.require(
        call.user(), call.client(), parameter, call.optional(parameter).orElse(""));
  }
}
