package org.quorate.access.account;

import java.util.Optional;
import java.util.Set;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;

/** Creates, changes and deletes groups. */
public final class GroupEditor {

  private final AccessStore users;

  public GroupEditor(AccessStore users) {
    this.users = users;
  }

  /** The group; refuses an unknown name. */
  public UserEntry.Group get(String name) {
    return group(users.file(), name);
  }

  private static UserEntry.Group group(UserFile file, String name) {
    return file.group(name).orElseThrow(() -> ObjectKind.GROUP.missing(name));
  }

  public void create(String name, String comment) {
    users.edit(file -> {
      if (file.group(name).isPresent()) {
        throw new Refused(
            Message.of("access.group-exists", "group '{group}' already exists", name));
      }
      return file.with(new UserEntry.Group(name, Set.of(), comment));
    });
  }

  /** Changes a group; an empty {@code comment} keeps the present one. */
  public void update(String name, Optional<String> comment) {
    users.edit(file -> {
      UserEntry.Group group = group(file, name);
      return file.with(
          new UserEntry.Group(group.name(), group.members(), comment.orElse(group.comment())));
    });
  }

  /** Deletes a group with the permissions that it holds and those on it. */
  public void delete(String name) {
    users.edit(file -> {
      UserEntry.Group group =
          file.group(name)
              .orElseThrow(() ->
                  ObjectKind.GROUP
                      .missing(name)
                      .prefixed(Message.of("access.group-delete-failed", "delete group failed: ")));
      return file.without(group)
          .withoutHolder("@" + group.name())
          .withoutObject("/access/groups/" + group.name());
    });
  }
}
