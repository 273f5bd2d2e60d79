package org.quorate.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.access.acl.AclLimits;
import org.quorate.access.acl.Grantor;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.AccessPath;
import org.quorate.access.users.PrivilegeResolver;
import org.quorate.access.users.Roles;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.reserve.Reserves;
import org.quorate.model.Quoted;
import org.quorate.model.UserId;

/** {@code /access/acl}: who was given what, and {@code /access/permissions}: what follows. */
public final class AclMethods implements MethodSet {

  private final AccessStore users;

  public AclMethods(AccessStore users) {
    this.users = users;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/access/acl",
            "The permissions that the caller may change.",
            Parameters.none(),
            AclRights.LIST,
            this::list),
        new Method(
            Verb.PUT,
            "/access/acl",
            "Give roles on a path, or take them away.",
            Parameters.builder()
                .required("path", Type.text(1, 512), "Where: /, /vms/100, /storage/NAME")
                .required("roles", Type.LIST, "The roles")
                .optional("users", Type.LIST, "To these users")
                .optional("groups", Type.LIST, "To these groups")
                .optional("tokens", Type.LIST, "To these API tokens, USER@REALM!NAME")
                .optional("propagate", Type.BOOLEAN, "Also on all below (default: 1)")
                .optional("delete", Type.BOOLEAN, "Take them away")
                .build(),
            new AclRights(users).change(),
            this::change),
        new Method(
            Verb.GET,
            "/access/permissions",
            "What a user or token may, path by path; 1: also on all below.",
            Parameters.builder()
                .optional("userid", Type.text(3, 130), "Who; the caller without it")
                .optional("path", Type.text(1, 512), "Only there")
                .build(),
            AclRights.EFFECTIVE,
            this::permissions));
  }

  private Object list(Call call) {
    List<Map<String, Object>> rows = new ArrayList<>();
    for (UserEntry.Acl acl : users.file().all(UserEntry.Acl.class)) {
      // The table filters the rows too, but only after all of them were built.
      if (!AclRights.mayChange(call, acl.path())) {
        continue;
      }
      for (String holder : acl.holders()) {
        for (String role : acl.roles()) {
          Map<String, Object> row = new LinkedHashMap<>();
          // A user's name may contain "@" and "!", but the realm follows the last "@".
          int at = holder.lastIndexOf('@');
          boolean group = at == 0;
          row.put("path", acl.path());
          row.put("type", group ? "group" : holder.indexOf('!', at) > 0 ? "token" : "user");
          row.put("ugid", group ? holder.substring(1) : holder);
          row.put("roleid", role);
          row.put("propagate", acl.propagate() ? 1 : 0);
          rows.add(row);
        }
      }
    }
    return rows;
  }

  private @Nullable Object change(Call call) {
    boolean delete = call.flag("delete", false);
    String path =
        delete ? AccessPath.normal(call.string("path")) : AccessPath.known(call.string("path"));

    users.edit(
        file -> {
          Set<String> roles = new LinkedHashSet<>(call.list("roles"));
          for (String role : roles) {
            if (!delete && !Roles.BUILT_IN.containsKey(role) && file.role(role).isEmpty()) {
              throw ApiException.parameter(
                  "roles", "role '" + Quoted.of(role) + "' does not exist");
            }
          }
          UserEntry.Acl acl =
              new UserEntry.Acl(
                  call.flag("propagate", true), path, holders(call, file, delete), roles);
          if (acl.holders().isEmpty() || roles.isEmpty()) {
            throw ApiException.parameter("users", "name users, groups or tokens, and roles");
          }
          if (delete) {
            return file.revoke(acl);
          }
          UserFile granted = file.grant(acl);
          AclLimits.require(
              new Grantor(call.may(path, "Permissions.Modify"), Reserves.isAdministrator(call)),
              path,
              file,
              granted);
          return granted;
        });
    return null;
  }

  private static Set<String> holders(Call call, UserFile file, boolean delete) {
    Set<String> holders = new LinkedHashSet<>();
    for (String text : call.list("users")) {
      UserId user = AccessParameters.user("users", text);
      if (!delete) {
        var unused = AccessParameters.known(file, user);
      }
      holders.add(user.toString());
    }
    for (String text : call.list("tokens")) {
      UserId token = UserId.parse(text);
      if (!token.isToken() || (!delete && file.token(token).isEmpty())) {
        throw ApiException.parameter("tokens", "no such token '" + Quoted.of(text) + "'");
      }
      holders.add(token.toString());
    }
    for (String group : call.list("groups")) {
      if (!delete && file.group(group).isEmpty()) {
        throw ApiException.parameter("groups", "no such group '" + Quoted.of(group) + "'");
      }
      holders.add("@" + group);
    }
    return holders;
  }

  private Object permissions(Call call) {
    UserId who = call.optional("userid").map(UserId::parse).orElse(call.user());

    PrivilegeResolver decision = users.decision();
    Map<String, Object> answer = new LinkedHashMap<>();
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
}
