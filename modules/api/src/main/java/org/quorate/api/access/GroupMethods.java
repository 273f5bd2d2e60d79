package org.quorate.api.access;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;

/** {@code /access/groups}. */
public final class GroupMethods implements MethodSet {
  private static final String GROUPS = AccessParameters.GROUPS;
  private static final String GROUP = GROUPS + "/{groupid}";
  private static final Permission MAY_CHANGE = Permission.on(GROUPS, "Group.Allocate");

  private final AccessStore users;

  public GroupMethods(AccessStore users) {
    this.users = users;
  }

  @Override
  public List<Method> methods() {
    Parameters comment =
        Parameters.builder()
            .optional("comment", AccessParameters.COMMENT, "What the group is for")
            .build();
    return List.of(
        new Method(
            Verb.GET,
            GROUPS,
            "The groups that the caller looks after.",
            Parameters.none(),
            Permission.rows(GROUPS + "/{groupid}", "User.Modify", "Sys.Audit", "Group.Allocate"),
            this::list),
        new Method(
            Verb.POST,
            GROUPS,
            "Create a group.",
            Parameters.builder()
                .required("groupid", AccessParameters.NAME, "Its name")
                .optional("comment", AccessParameters.COMMENT, "What the group is for")
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.GET,
            GROUP,
            "A group and its members.",
            Parameters.none(),
            Permission.anyOn(GROUPS, "Sys.Audit", "Group.Allocate"),
            this::read),
        new Method(Verb.PUT, GROUP, "Change a group.", comment, MAY_CHANGE, this::change),
        new Method(
            Verb.DELETE,
            GROUP,
            "Delete a group and all it was given.",
            Parameters.none(),
            MAY_CHANGE,
            this::delete));
  }

  private static UserEntry.Group group(Call call, UserFile file) {
    String name = call.path("groupid");
    return file.group(name)
        .orElseThrow(() -> ApiException.failed("group '" + name + "' does not exist"));
  }

  private Object list(Call call) {
    return users.file().all(UserEntry.Group.class).stream()
        .map(
            group -> {
              Map<String, Object> row = new LinkedHashMap<>();
              row.put("groupid", group.name());
              row.put("users", String.join(",", group.members()));
              if (!group.comment().isEmpty()) {
                row.put("comment", group.comment());
              }
              return row;
            })
        .toList();
  }

  private Object read(Call call) {
    UserEntry.Group group = group(call, users.file());
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("members", List.copyOf(group.members()));
    if (!group.comment().isEmpty()) {
      row.put("comment", group.comment());
    }
    return row;
  }

  private @Nullable Object create(Call call) {
    String name = call.string("groupid");
    users.edit(
        file -> {
          if (file.group(name).isPresent()) {
            throw ApiException.failed("group '" + name + "' already exists");
          }
          return file.with(
              new UserEntry.Group(name, Set.of(), call.optional("comment").orElse("")));
        });
    return null;
  }

  private @Nullable Object change(Call call) {
    users.edit(
        file -> {
          UserEntry.Group group = group(call, file);
          return file.with(
              new UserEntry.Group(
                  group.name(), group.members(), call.optional("comment").orElse(group.comment())));
        });
    return null;
  }

  private @Nullable Object delete(Call call) {
    users.edit(
        file -> {
          UserEntry.Group group = group(call, file);
          return file.without(group)
              .withoutHolder("@" + group.name())
              .withoutObject(GROUPS + "/" + group.name());
        });
    return null;
  }
}
