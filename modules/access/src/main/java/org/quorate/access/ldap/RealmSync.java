package org.quorate.access.ldap;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.config.Flag;

/**
 * {@code user.cfg} after a sync of a directory's users and groups. The group {@code ops} of the
 * realm {@code corp} becomes {@code ops-corp}.
 *
 * @param lines the changes, for the task log
 * @param gone the removed users
 */
public record RealmSync(UserFile file, List<String> lines, List<UserId> gone) {
  private static final String ENTRY = "entry";
  private static final String ACL = "acl";
  private static final String PROPERTIES = "properties";

  public static RealmSync of(
      UserFile before, String realm, DirectoryListing listing, SyncOptions wish) {
    RealmSync sync = new RealmSync(before, new ArrayList<>(), new ArrayList<>());
    if (wish.users()) {
      sync = sync.users(realm, listing.users(), wish);
    }
    return wish.groups() ? sync.groups(realm, listing.groups(), wish) : sync;
  }

  private RealmSync users(String realm, Map<String, Map<String, String>> known, SyncOptions wish) {
    List<UserEntry> put = new ArrayList<>();
    for (Map.Entry<String, Map<String, String>> one : known.entrySet()) {
      UserId id = new UserId(one.getKey(), realm);
      if (file.isDamaged(id)) {
        lines.add("skipping user '" + id + "': its line in user.cfg cannot be read");
        continue;
      }
      boolean isNew = file.user(id).isEmpty();
      UserEntry.User old = file.user(id).orElseGet(() -> UserEntry.User.of(id, wish.enableNew()));
      UserEntry.User user = changed(old, one.getValue(), wish.removed().contains(PROPERTIES));
      if (isNew || !user.equals(old)) {
        lines.add((isNew ? "adding user '" : "changing user '") + id + "'");
        put.add(user);
      }
    }
    UserFile out = file.changed(List.of(), put);
    if (known.isEmpty()) {
      lines.add("the directory returned no users, so no users are removed");
      return new RealmSync(out, lines, gone);
    }
    List<UserId> vanished = new ArrayList<>();
    for (UserEntry.User user : file.all(UserEntry.User.class)) {
      if (!user.id().realm().equals(realm) || known.containsKey(user.id().name())) {
        continue;
      }
      vanished.add(user.id());
      if (wish.removed().contains(ENTRY)) {
        lines.add("removing user '" + user.id() + "'");
        gone.add(user.id());
      }
    }
    if (wish.removed().contains(ACL)) {
      out = out.withoutHolders(file.holdersOf(vanished));
    }
    return new RealmSync(out.withoutUsers(gone), lines, gone);
  }

  /**
   * Applies the directory's properties to a user.
   *
   * @param only whether to clear properties that the directory lacks; otherwise they are kept
   */
  private static UserEntry.User changed(
      UserEntry.User user, Map<String, String> said, boolean only) {
    BiFunction<String, String, String> text = (key, now) -> said.getOrDefault(key, only ? "" : now);
    String expire = said.getOrDefault("expire", "");
    return new UserEntry.User(
        user.id(),
        Flag.parse(said.getOrDefault("enable", "")).orElse(user.enabled()),
        expire.matches("[0-9]{1,12}") ? Long.parseLong(expire) : user.expire(),
        text.apply("firstname", user.firstName()),
        text.apply("lastname", user.lastName()),
        text.apply("email", user.email()),
        text.apply("comment", user.comment()),
        Optional.ofNullable(said.get("keys")).map(Secret::of).orElse(user.keys()));
  }

  private RealmSync groups(String realm, Map<String, Set<String>> known, SyncOptions wish) {
    String end = "-" + realm;
    List<UserEntry> put = new ArrayList<>();
    for (Map.Entry<String, Set<String>> one : known.entrySet()) {
      String name = one.getKey() + end;

      Set<String> members =
          one.getValue().stream()
              .map(member -> new UserId(member, realm))
              .filter(member -> file.user(member).isPresent())
              .map(UserId::toString)
              .collect(Collectors.toCollection(TreeSet::new));
      boolean isNew = file.group(name).isEmpty();
      String comment = file.group(name).map(UserEntry.Group::comment).orElse("");
      if (isNew || !file.group(name).orElseThrow().members().equals(members)) {
        lines.add((isNew ? "adding group '" : "changing the members of group '") + name + "'");
        put.add(new UserEntry.Group(name, members, comment));
      }
    }
    if (known.isEmpty()) {
      lines.add("the directory returned no groups, so no groups are removed");
      return new RealmSync(file, lines, gone);
    }
    List<UserEntry> removed = new ArrayList<>();
    Set<String> holders = new HashSet<>();
    for (UserEntry.Group group : file.all(UserEntry.Group.class)) {
      String name = group.name();
      if (!name.endsWith(end)
          || known.containsKey(name.substring(0, name.length() - end.length()))) {
        continue;
      }
      if (wish.removed().contains(ENTRY)) {
        lines.add("removing group '" + name + "'");
        removed.add(group);
      }
      if (wish.removed().contains(ACL)) {
        holders.add("@" + name);
      }
    }
    return new RealmSync(file.changed(removed, put).withoutHolders(holders), lines, gone);
  }
}
