package org.quorate.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.Roles;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Quoted;

/** {@code /access/roles}: privileges that are given together. */
public final class RoleMethods implements MethodSet {
  private static final String ROLES = "/access/roles";
  private static final String ROLE = ROLES + "/{roleid}";
  private static final Permission MAY_CHANGE = Permission.on("/access", "Sys.Modify");

  private final AccessStore users;

  public RoleMethods(AccessStore users) {
    this.users = users;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET, ROLES, "All roles.", Parameters.none(), Permission.anyUser(), call -> list()),
        new Method(
            Verb.POST,
            ROLES,
            "Create a role.",
            Parameters.builder()
                .required("roleid", AccessParameters.NAME, "Its name")
                .optional("privs", Type.LIST, "Its privileges")
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.GET,
            ROLE,
            "A role's privileges.",
            Parameters.none(),
            Permission.anyUser(),
            this::read),
        new Method(
            Verb.PUT,
            ROLE,
            "Change a role.",
            Parameters.builder()
                .optional("privs", Type.LIST, "Its privileges")
                .optional("append", Type.BOOLEAN, "Keep those it has")
                .requires("append", "privs")
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ROLE,
            "Delete a role wherever it was given.",
            Parameters.none(),
            MAY_CHANGE,
            this::delete));
  }

  private Object list() {
    List<Map<String, Object>> rows = new ArrayList<>();
    new TreeMap<>(Roles.BUILT_IN).forEach((name, held) -> rows.add(row(name, held, true)));
    for (UserEntry.Role role : users.file().all(UserEntry.Role.class)) {
      if (!Roles.BUILT_IN.containsKey(role.name())) {
        rows.add(row(role.name(), role.privileges(), false));
      }
    }
    return rows;
  }

  private static Map<String, Object> row(String name, Set<String> privileges, boolean builtIn) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("roleid", name);
    row.put("privs", String.join(",", new TreeSet<>(privileges)));
    row.put("special", builtIn ? 1 : 0);
    return row;
  }

  private Object read(Call call) {
    Set<String> builtIn = Roles.BUILT_IN.get(call.path("roleid"));
    Map<String, Object> row = new TreeMap<>();
    (builtIn != null ? builtIn : role(call, users.file()).privileges())
        .forEach(privilege -> row.put(privilege, 1));
    return row;
  }

  /** One that can be changed. */
  private static UserEntry.Role role(Call call, UserFile file) {
    String name = call.path("roleid");
    refuseBuiltIn(name);
    return file.role(name)
        .orElseThrow(() -> ApiException.failed("role '" + name + "' does not exist"));
  }

  private static void refuseBuiltIn(String name) {
    if (Roles.BUILT_IN.containsKey(name)) {
      throw ApiException.failed(
          "role '" + name + "' is the same in every cluster: create one of your own");
    }
  }

  private static Set<String> privileges(Call call) {
    Set<String> privileges = new TreeSet<>(call.list("privs"));
    for (String privilege : privileges) {
      if (!Roles.PRIVILEGES.contains(privilege)) {
        throw ApiException.parameter(
            "privs", "there is no privilege '" + Quoted.of(privilege) + "'");
      }
    }
    return privileges;
  }

  private @Nullable Object create(Call call) {
    String name = call.string("roleid");
    refuseBuiltIn(name);
    UserEntry.Role role = new UserEntry.Role(name, privileges(call));
    users.edit(
        file -> {
          if (file.role(name).isPresent()) {
            throw ApiException.failed("role '" + name + "' already exists");
          }
          return file.with(role);
        });
    return null;
  }

  private @Nullable Object change(Call call) {
    Set<String> given = privileges(call);
    users.edit(
        file -> {
          UserEntry.Role role = role(call, file);
          Set<String> privileges = new TreeSet<>(given);
          if (call.flag("append", false) || call.optional("privs").isEmpty()) {
            privileges.addAll(role.privileges());
          }
          return file.with(new UserEntry.Role(role.name(), privileges));
        });
    return null;
  }

  private @Nullable Object delete(Call call) {
    users.edit(
        file -> {
          UserEntry.Role role = role(call, file);
          return file.without(role).withoutGrantsOf(role.name());
        });
    return null;
  }
}
