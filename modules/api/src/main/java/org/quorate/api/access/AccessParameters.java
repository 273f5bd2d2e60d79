package org.quorate.api.access;

import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.users.UserNames;
import org.quorate.api.Call;
import org.quorate.api.Type;
import org.quorate.model.UserId;

/** Names and types that the methods of users, groups and roles share. */
final class AccessParameters {
  static final String GROUPS = "/access/groups";
  static final Type COMMENT = Type.text(4096);
  static final Type EXPIRE = Type.integer(0, 999_999_999_999L);

  /** Names of groups and roles. */
  static final Type NAME = Type.matching("[A-Za-z0-9][A-Za-z0-9._-]{0,63}|_[A-Za-z0-9._-]{0,63}");

  private AccessParameters() {}

  /** Refuses unless the parameter is the caller's own password. */
  static void confirmPassword(PasswordConfirmation confirmation, Call call, String parameter)
      throws InterruptedException {
    confirmation.require(
        call.user(), call.client(), parameter, call.optional(parameter).orElse(""));
  }

  /** The user in the path's {@code userid}, or else in the parameter of that name. */
  static UserId user(Call call) {
    return UserNames.parse("userid", call.variableOrParameter("userid"));
  }
}
