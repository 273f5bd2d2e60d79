package org.quorate.api.access;

import java.util.HashSet;
import java.util.Set;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.AccessPath;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.model.UserId;

/** The permission rules for reading and changing permissions (pveum(1), "perm-modify"). */
record AclRights(AccessStore users) {
  private static final String MODIFY = "Permissions.Modify";

  /** No object has this name, so only propagated privileges reach it. */
  private static final String ANY_CHILD = "/*";

  static final Permission LIST =
      Permission.filtered(
          "the ACL entries that the caller may change",
          (call, row) -> mayChange(call, String.valueOf(row.get("path"))));

  static final Permission EFFECTIVE =
      Permission.guarded(
          "any user for their own privileges and those of their API tokens; Sys.Audit on"
              + " /access for those of others",
          call -> {
            UserId who = call.optional("userid").map(UserId::parse).orElse(call.user());
            if (!call.owns(who.toString())) {
              call.require("/access", "Sys.Audit");
            }
          });

  Permission change() {
    return Permission.guarded(
        "Permissions.Modify on `path`. To delegate privileges that the caller has on `path`,"
            + " VM.Allocate is sufficient for a guest, Datastore.Allocate for a storage, and"
            + " Pool.Allocate for a pool",
        this::requireChange);
  }

  static boolean mayChange(Call call, String path) {
    return call.may(path, MODIFY)
        || (path.matches("/vms/[0-9]+") && call.may(path, "VM.Allocate"))
        || (path.matches("/storage/[^/]+") && call.may(path, "Datastore.Allocate"))
        || (path.startsWith("/pool/") && call.may(path, "Pool.Allocate"));
  }

  private void requireChange(Call call) {
    String path = AccessPath.normal(call.string("path"));
    if (call.may(path, MODIFY)) {
      return;
    }
    if (!mayChange(call, path)) {
      call.require(path, MODIFY);
    }
    boolean nested = path.startsWith("/pool/") && call.flag("propagate", true);
    for (String role : call.list("roles")) {
      Set<String> privileges = users.file().privilegesOf(role).orElse(Set.of());
      if (privileges.isEmpty()) {
        call.require(path, MODIFY); // NoAccess and unknown roles replace inherited ones
      }
      for (String privilege : privileges) {
        call.require(path, privilege);
        if (nested) {
          call.require(path + ANY_CHILD, privilege);
        }
      }
    }
    if (!call.flag("delete", false)) {
      requireNoDemotion(call, path);
    }
  }

  /**
   * A role replaces the inherited ones. Assigning a lesser role to an administrator must not remove
   * privileges that the caller could not grant.
   */
  private void requireNoDemotion(Call call, String path) {
    UserFile file = users.fileOf(call.rights());
    Set<String> holders = new HashSet<>(call.list("users"));
    holders.addAll(call.list("tokens"));
    Set<String> affected = new HashSet<>(holders);
    for (String group : call.list("groups")) {
      holders.add("@" + group);
      file.group(group).ifPresent(known -> affected.addAll(known.members()));
    }
    if (affected.isEmpty() || call.list("roles").isEmpty()) {
      return;
    }
    PrivilegeResolver before = users.decision();
    PrivilegeResolver after =
        new PrivilegeResolver(
            file.grant(new UserEntry.Acl(true, path, holders, Set.copyOf(call.list("roles")))));
    for (String name : affected) {
      UserId who = UserId.parse(name);
      for (String privilege : before.on(who, path).keySet()) {
        if (!after.on(who, path).containsKey(privilege) && !call.may(path, privilege)) {
          call.require(path, MODIFY);
        }
      }
    }
  }
}
