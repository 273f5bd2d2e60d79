package org.quorate.access.acl;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.Roles;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** Creates, changes and deletes custom roles. Built-in roles cannot be changed. */
public final class RoleEditor {

  private final AccessStore users;

  public RoleEditor(AccessStore users) {
    this.users = users;
  }

  /** The privileges of a built-in or custom role; refuses an unknown name. */
  public Set<String> privilegesOf(String name) {
    return users.file().privilegesOf(name).orElseThrow(() -> unknown(name));
  }

  /** Creates a role with the privileges of these names. */
  public void create(String name, List<String> names) {
    refuseBuiltIn(name);
    UserEntry.Role role = new UserEntry.Role(name, known(names));
    users.edit(file -> {
      if (file.role(name).isPresent()) {
        throw new Refused(Message.of("access.role-exists", "role '{role}' already exists", name));
      }
      return file.with(role);
    });
  }

  /** Sets the privileges of a role, or with {@code append} adds to them. */
  public void update(String name, List<String> names, boolean append) {
    Set<String> given = known(names);
    users.edit(file -> {
      UserEntry.Role role = role(file, name);
      Set<String> privileges = new TreeSet<>(given);
      if (append) {
        privileges.addAll(role.privileges());
      }
      return file.with(new UserEntry.Role(role.name(), privileges));
    });
  }

  /** Deletes a role and revokes it everywhere. */
  public void delete(String name) {
    users.edit(file -> {
      UserEntry.Role role = role(file, name);
      return file.without(role).withoutGrantsOf(role.name());
    });
  }

  /** A custom role, which can be changed. */
  private static UserEntry.Role role(UserFile file, String name) {
    refuseBuiltIn(name);
    return file.role(name).orElseThrow(() -> unknown(name));
  }

  private static Refused unknown(String name) {
    return ObjectKind.ROLE.missing(name);
  }

  private static void refuseBuiltIn(String name) {
    if (Roles.BUILT_IN.containsKey(name)) {
      throw new Refused(
          Message.of(
              "access.role-built-in",
              "role '{role}' is built in: create a custom role instead",
              name));
    }
  }

  private static Set<String> known(List<String> names) {
    Set<String> privileges = new TreeSet<>(names);
    for (String privilege : privileges) {
      if (!Roles.PRIVILEGES.contains(privilege)) {
        throw Refused.parameter(
            "privs",
            Message.of(
                "access.unknown-privilege",
                "privilege '{privilege}' does not exist",
                Quoted.of(privilege)));
      }
    }
    return privileges;
  }
}
