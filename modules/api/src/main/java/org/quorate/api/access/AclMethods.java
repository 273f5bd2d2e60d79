package org.quorate.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.access.acl.AclEditor;
import org.quorate.access.acl.Grantor;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.AccessPath;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.UserEntry;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.reserve.ReserveQuotas;
import org.quorate.model.UserId;
import tools.jackson.core.type.TypeReference;

/**
 * {@code /access/acl}: the ACL entries, and {@code /access/permissions}: the effective privileges.
 */
final class AclMethods implements MethodSet {

  enum HolderType {
    USER,
    GROUP,
    TOKEN
  }

  record AclRow(String path, HolderType type, String ugid, String roleid, boolean propagate) {}

  private final AccessStore users;
  private final AclEditor editor;

  AclMethods(AccessStore users, AclEditor editor) {
    this.users = users;
    this.editor = editor;
  }

  @Override
  public List<Method> methods() {
    return ChangeScope.CLUSTER.methods(
        new Method(
            Verb.GET,
            "/access/acl",
            "List the ACL entries that the caller may modify.",
            Parameters.none(),
            AclRights.LIST,
            Answering.withList(AclRow.class, this::list)),
        new Method(
            Verb.PUT,
            "/access/acl",
            "Grant or revoke roles on a path.",
            Parameters.builder()
                .required(
                    "path",
                    Type.text(1, 512),
                    "Access control path, such as /, /vms/100 or /storage/NAME")
                .required("roles", Type.LIST, "List of roles")
                .optional("users", Type.LIST, "List of users")
                .optional("groups", Type.LIST, "List of groups")
                .optional("tokens", Type.LIST, "List of API tokens (USER@REALM!NAME)")
                .optional(
                    "propagate", Type.BOOLEAN, "Propagate the permissions to subpaths (default: 1)")
                .optional("delete", Type.BOOLEAN, "Revoke the roles instead of granting them")
                .build(),
            new AclRights(users).change(),
            this::change),
        new Method(
            Verb.GET,
            "/access/permissions",
            "Get the effective privileges of a user or API token by path; 1 means that the"
                + " privilege propagates.",
            Parameters.builder()
                .optional("userid", Type.text(3, 130), "User or API token ID (default: the caller)")
                .optional("path", Type.text(1, 512), "Only show this path")
                .build(),
            AclRights.EFFECTIVE,
            Answering.with(
                new TypeReference<Map<String, Map<String, Integer>>>() {}, this::permissions)));
  }

  private List<AclRow> list(Call call) {
    List<AclRow> rows = new ArrayList<>();
    for (UserEntry.Acl acl : users.file().all(UserEntry.Acl.class)) {
      // The table filters the rows too, but only after all of them were built.
      if (!AclRights.mayChange(call, acl.path())) {
        continue;
      }
      for (String holder : acl.holders()) {
        for (String role : acl.roles()) {
          // A user's name may contain "@" and "!", but the realm follows the last "@".
          int at = holder.lastIndexOf('@');
          boolean group = at == 0;
          HolderType type =
              group
                  ? HolderType.GROUP
                  : holder.indexOf('!', at) > 0 ? HolderType.TOKEN : HolderType.USER;
          rows.add(
              new AclRow(
                  acl.path(), type, group ? holder.substring(1) : holder, role, acl.propagate()));
        }
      }
    }
    return rows;
  }

  private Map<String, Map<String, Integer>> permissions(Call call) {
    UserId who = call.optional("userid").map(UserId::parse).orElse(call.user());

    PrivilegeResolver decision = users.decision();
    Map<String, Map<String, Integer>> answer = new LinkedHashMap<>();
    if (call.optional("path").isPresent()) {
      String path = AccessPath.normal(call.string("path"));
      answer.put(path, numbers(decision.on(who, path)));
      return answer;
    }
    for (String path : decision.paths()) {
      Map<String, Integer> held = numbers(decision.on(who, path));
      if (!held.isEmpty()) {
        answer.put(path, held);
      }
    }
    return answer;
  }

  private static Map<String, Integer> numbers(Map<String, Boolean> held) {
    Map<String, Integer> out = new LinkedHashMap<>();
    held.forEach((privilege, propagates) -> out.put(privilege, propagates ? 1 : 0));
    return out;
  }

  private @Nullable Object change(Call call) {
    AclEditor.Assignment assignment =
        new AclEditor.Assignment(
            call.string("path"),
            call.list("roles"),
            call.list("users"),
            call.list("tokens"),
            call.list("groups"),
            call.flag("propagate", true));
    if (call.flag("delete", false)) {
      editor.revoke(assignment);
    } else {
      boolean managesPath = call.may(AccessPath.known(assignment.path()), "Permissions.Modify");
      editor.grant(
          assignment, new Grantor(call.user(), managesPath, ReserveQuotas.isAdministrator(call)));
    }
    return null;
  }
}
