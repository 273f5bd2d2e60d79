package org.quorate.access.acl;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.AccessPath;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.access.users.UserNames;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;

/** Grants and revokes roles on paths. */
public final class AclEditor {

  private final AccessStore users;

  public AclEditor(AccessStore users) {
    this.users = users;
  }

  /**
   * Roles and their holders on one path, as a client names them.
   *
   * @param propagate they also apply below the path
   */
  public record Assignment(
      String path,
      List<String> roles,
      List<String> users,
      List<String> tokenIds,
      List<String> groups,
      boolean propagate) {}

  /** Grants the roles. Refuses unknown paths, roles and holders, and a grant beyond the limits. */
  public void grant(Assignment assignment, Grantor grantor) {
    String path = AccessPath.known(assignment.path());
    String name = path.replaceFirst("^/vms/", "");
    List<VmId> guest = VmId.isValid(name) ? List.of(VmId.parse(name)) : List.of();
    users.grantOn(
        guest,
        grantor.user(),
        file -> {
          UserFile granted = file.grant(entry(path, assignment, file, false));
          AclLimits.require(grantor, path, file, granted);
          return granted;
        });
  }

  /** Revokes the roles, also when they or their holders no longer exist. */
  public void revoke(Assignment assignment) {
    String path = AccessPath.normal(assignment.path());
    users.edit(file -> file.revoke(entry(path, assignment, file, true)));
  }

  private static UserEntry.Acl entry(
      String path, Assignment assignment, UserFile file, boolean delete) {
    Set<String> roles = new LinkedHashSet<>(assignment.roles());
    for (String role : roles) {
      if (!delete && file.privilegesOf(role).isEmpty()) {
        throw Refused.parameter(
            "roles",
            Message.of("access.unknown-role", "role '{role}' does not exist", Quoted.of(role)));
      }
    }
    UserEntry.Acl acl =
        new UserEntry.Acl(assignment.propagate(), path, holders(assignment, file, delete), roles);
    if (acl.holders().isEmpty() || roles.isEmpty()) {
      throw Refused.parameter(
          "users",
          Message.of(
              "access.acl-incomplete", "specify roles and at least one user, group or token"));
    }
    return acl;
  }

  private static Set<String> holders(Assignment assignment, UserFile file, boolean delete) {
    Set<String> holders = new LinkedHashSet<>();
    for (String text : assignment.users()) {
      UserId user = UserNames.parse("users", text);
      if (!delete) {
        file.requireUser(user);
      }
      holders.add(user.toString());
    }
    for (String text : assignment.tokenIds()) {
      UserId token = UserId.parse(text);
      if (!token.isToken() || (!delete && file.token(token).isEmpty())) {
        throw Refused.parameter(
            "tokens",
            Message.of("access.unknown-token", "no such token '{token}'", Quoted.of(text)));
      }
      holders.add(token.toString());
    }
    for (String group : assignment.groups()) {
      if (!delete && file.group(group).isEmpty()) {
        throw Refused.parameter(
            "groups",
            Message.of("access.unknown-group", "no such group '{group}'", Quoted.of(group)));
      }
      holders.add("@" + group);
    }
    return holders;
  }
}
