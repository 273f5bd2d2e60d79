package org.quorate.api.access;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.model.Message;
import org.quorate.model.UserId;

/**
 * The permission rules of methods that name a user in {@code userid}. A user is administered by
 * those who hold the privilege on all groups, or on one of that user's groups.
 */
record UserRights(AccessStore users) {
  private static final String GROUPS = "/access/groups";
  private static final String MODIFY = "User.Modify";
  private static final String AUDIT = "Sys.Audit";
  private static final String WHERE = " on /access/groups or on a group of the user";

  private static final Permission SELF =
      Permission.guarded(
          "the user's own account",
          call -> {
            if (!call.user().equals(AccessParameters.user(call))) {
              throw ApiException.denied(Message.of("access.other-account", "not your own account"));
            }
          });

  private static final Permission REALM =
      Permission.guarded(
          "Realm.AllocateUser on the user's realm",
          call ->
              call.require(
                  "/access/realm/" + AccessParameters.user(call).realm(), "Realm.AllocateUser"));

  /** A token sees its owner in the list of users. */
  Permission visibleUsers() {
    return visible(UserId::owner);
  }

  Permission visibleFactors() {
    return visible(caller -> caller);
  }

  /** For lists whose rows have a {@code userid}. */
  private Permission visible(UnaryOperator<UserId> self) {
    return Permission.filtered(
        "the caller, and other users if the caller has " + MODIFY + " or " + AUDIT + WHERE,
        (call, row) -> {
          UserId user = UserId.parse(String.valueOf(row.get("userid")));
          return user.equals(self.apply(call.user())) || may(call, user, MODIFY, AUDIT);
        });
  }

  Permission read() {
    return Permission.guarded(MODIFY + " or " + AUDIT + WHERE, call -> require(call, MODIFY, AUDIT))
        .or(SELF);
  }

  /** Only root@pam may change root@pam, since that would grant its privileges. */
  Permission administer() {
    return Permission.guarded(
        MODIFY + WHERE + " (not for root@pam)",
        call -> {
          if (AccessParameters.user(call).equals(UserId.ROOT)) {
            throw ApiException.denied(
                Message.of("access.root-protected", "only root@pam may change root@pam"));
          }
          require(call, MODIFY);
        });
  }

  /** A token is not its user: it could otherwise give itself all of the user's privileges. */
  Permission administerOrOwn() {
    return administer().or(SELF);
  }

  Permission factors() {
    return Permission.noToken().and(administerOrOwn());
  }

  Permission password() {
    return Permission.noToken().and(delete().or(SELF));
  }

  Permission create() {
    return REALM.and(
        Permission.guarded(
            MODIFY + " on each group in `groups`, or on /access/groups if no group is given",
            call -> {
              if (call.list("groups").isEmpty()) {
                call.require(GROUPS, MODIFY);
              }
              call.list("groups").forEach(group -> call.require(GROUPS + "/" + group, MODIFY));
            }),
        Permission.guarded(
            "Permissions.Modify on each path where a former user of that name still has permissions",
            this::inherit));
  }

  Permission change() {
    return administer()
        .and(
            Permission.guarded(MODIFY + " on each group that is set or replaced", this::regroup)
                .ifGiven("groups"));
  }

  Permission delete() {
    return REALM.and(administer());
  }

  /** A realm sync or a manual edit can remove a user but leave the user's permissions. */
  private void inherit(Call call) {
    UserId user = AccessParameters.user(call);
    UserFile file = users.fileOf(call.rights());
    if (file.user(user).isPresent()) {
      return; // the method refuses it
    }
    for (UserEntry.Acl acl : file.all(UserEntry.Acl.class)) {
      if (acl.holders().stream().anyMatch(user::owns)) {
        call.require(acl.path(), "Permissions.Modify");
      }
    }
  }

  private void regroup(Call call) {
    Set<String> touched = new LinkedHashSet<>(call.list("groups"));
    if (!call.flag("append", false)) {
      touched.addAll(users.file().groupsOf(AccessParameters.user(call)));
    }
    touched.forEach(group -> call.require(GROUPS + "/" + group, MODIFY));
  }

  private boolean may(Call call, UserId user, String... privileges) {
    if (call.may(GROUPS, privileges)) {
      return true;
    }
    UserFile file = users.fileOf(call.rights());
    return file.groupsOf(user).stream().anyMatch(name -> call.may(GROUPS + "/" + name, privileges));
  }

  private void require(Call call, String... privileges) {
    if (!may(call, AccessParameters.user(call), privileges)) {
      call.require(GROUPS, privileges);
    }
  }
}
