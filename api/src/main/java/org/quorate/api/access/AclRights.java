package org.quorate.api.access;

import java.util.Set;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.access.files.UserFiles;
import org.quorate.api.access.users.AccessPath;
import org.quorate.api.access.users.Roles;
import org.quorate.api.access.users.UserEntry;
import org.quorate.model.UserId;

/** The permission rules for reading and changing permissions (pveum(1), "perm-modify"). */
record AclRights(UserFiles users) {
  private static final String MODIFY = "Permissions.Modify";

  /** No object has this name, so only propagated privileges reach it. */
  private static final String ANY_CHILD = "/*";

  static final Permission LIST =
      Permission.filtered(
          "the entries that the caller may change",
          (call, row) -> mayChange(call, String.valueOf(row.get("path"))));

  static final Permission EFFECTIVE =
      Permission.guarded(
          "the caller and the caller's tokens; others: Sys.Audit on /access",
          call -> {
            UserId who = call.optional("userid").map(UserId::parse).orElse(call.user());
            if (!call.owns(who.toString())) {
              call.require("/access", "Sys.Audit");
            }
          });

  Permission change() {
    return Permission.guarded(
        "Permissions.Modify on `path`, or VM.Allocate on a guest, Datastore.Allocate on a storage"
            + " or Pool.Allocate on a pool, to pass on privileges that the caller holds there",
        this::requireChange);
  }

  private static boolean mayChange(Call call, String path) {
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
      Set<String> privileges = privileges(role);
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
  }

  private Set<String> privileges(String role) {
    Set<String> builtIn = Roles.BUILT_IN.get(role);
    return builtIn != null
        ? builtIn
        : users.file().role(role).map(UserEntry.Role::privileges).orElse(Set.of());
  }
}
