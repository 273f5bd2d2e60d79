package org.quorate.access.users;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.LineNotice;
import org.quorate.model.io.ErrorText;

/**
 * {@code user.cfg}: users, tokens, groups, pools, roles and ACLs. Unchanged lines are preserved,
 * including unrecognized ones. Immutable.
 */
public final class UserFile {
  /** Below {@code /etc/pve}. */
  public static final String PATH = "user.cfg";

  /**
   * @param key of the entry; without one, of the user or token that a damaged line is about
   */
  private record Line(String text, @Nullable UserEntry entry, @Nullable String key) {
    static Line of(UserEntry entry) {
      return new Line(entry.line(), entry, entry.key());
    }
  }

  private final List<Line> lines;
  private final List<LineNotice> notices;
  private final Map<String, UserEntry> entries = new LinkedHashMap<>();

  /** The keys of users and tokens whose last line cannot be read. */
  private final Set<String> damaged = new HashSet<>();

  private final Map<String, List<String>> groupsByMember = new HashMap<>();
  private final Map<UserId, List<UserEntry.Token>> tokensByOwner = new HashMap<>();

  private UserFile(List<Line> lines, List<LineNotice> notices) {
    this.lines = List.copyOf(lines);
    this.notices = List.copyOf(notices);
    for (Line line : lines) {
      if (line.key() != null && line.entry() != null) {
        entries.put(line.key(), line.entry());
        damaged.remove(line.key());
      } else if (line.key() != null) {
        damaged.add(line.key());
      }
    }
    for (UserEntry entry : entries.values()) {
      if (entry instanceof UserEntry.Token token) {
        tokensByOwner.computeIfAbsent(token.id().owner(), owner -> new ArrayList<>()).add(token);
      } else if (entry instanceof UserEntry.Group group) {
        for (String member : group.members()) {
          groupsByMember.computeIfAbsent(member, user -> new ArrayList<>()).add(group.name());
        }
      }
    }
  }

  /** Parses any text; invalid lines are skipped and reported in {@link #notices}. */
  public static UserFile parse(String text) {
    List<Line> lines = new ArrayList<>();
    List<LineNotice> notices = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (String line : text.split("\n", -1)) {
      int number = lines.size() + 1;
      UserEntry entry = null;
      if (!line.isBlank() && !line.startsWith("#")) {
        try {
          entry = EntryReader.read(line, why -> notices.add(new LineNotice(number, why)));
          if (entry == null) {
            notices.add(
                new LineNotice(
                    number,
                    Message.of(
                        "access.entry-type",
                        "unknown entry type '{type}'",
                        Quoted.of(line.split(":", 2)[0]))));
          } else if (!seen.add(entry.key())) {
            notices.add(
                new LineNotice(
                    number,
                    Message.of(
                        "access.entry-repeated",
                        "duplicate entry: only the last one in the file is used")));
          }
        } catch (InvalidInput refused) {
          notices.add(new LineNotice(number, ErrorText.message(refused)));
        }
      }
      lines.add(new Line(line, entry, entry != null ? entry.key() : EntryReader.accountKey(line)));
    }
    return new UserFile(lines, notices);
  }

  /** Whether a group or role can have this name. */
  public static boolean isName(String text) {
    return EntryReader.NAME.matcher(text).matches() && text.indexOf('/') < 0;
  }

  public String text() {
    return lines.stream().map(Line::text).collect(Collectors.joining("\n"));
  }

  /** What was skipped, with the reason. */
  public List<LineNotice> notices() {
    return notices;
  }

  /** All entries of one kind, in the file's order. */
  public <T extends UserEntry> List<T> all(Class<T> kind) {
    return entries.values().stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  public Optional<UserEntry.User> user(UserId id) {
    return find(UserEntry.User.class, "user:" + id);
  }

  /**
   * Looks up a user; root@pam exists even without a line.
   *
   * @throws Refused when there is no such user
   */
  public UserEntry.User requireUser(UserId id) {
    return user(id)
        .or(() ->
            Optional.of(id).filter(UserId.ROOT::equals).map(root -> UserEntry.User.of(root, true)))
        .orElseThrow(() -> ObjectKind.USER.missing(id));
  }

  public Optional<UserEntry.Pool> pool(String name) {
    return all(UserEntry.Pool.class).stream().filter(pool -> pool.name().equals(name)).findFirst();
  }

  /** The pool that the VMID is a member of. */
  public Optional<String> poolOf(VmId vmid) {
    return all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.guests().contains(vmid.toString()))
        .map(UserEntry.Pool::name)
        .findFirst();
  }

  /**
   * The privileges of a built-in or custom role; empty when there is no such role. A role of the
   * file cannot change what a built-in one means.
   */
  public Optional<Set<String>> privilegesOf(String role) {
    return Optional.ofNullable(Roles.BUILT_IN.get(role))
        .or(() -> role(role).map(UserEntry.Role::privileges));
  }

  public Optional<UserEntry.Token> token(UserId id) {
    return find(UserEntry.Token.class, "token:" + id);
  }

  public Optional<UserEntry.Group> group(String name) {
    return find(UserEntry.Group.class, "group:" + name);
  }

  public Optional<UserEntry.Role> role(String name) {
    return find(UserEntry.Role.class, "role:" + name);
  }

  private <T extends UserEntry> Optional<T> find(Class<T> kind, String key) {
    return Optional.ofNullable(entries.get(key)).map(kind::cast);
  }

  /** Whether the effective line of a user or token is unparsable. */
  public boolean isDamaged(UserId id) {
    return !damaged.isEmpty() && damaged.contains((id.isToken() ? "token:" : "user:") + id);
  }

  /** The groups that a user is in. */
  public List<String> groupsOf(UserId user) {
    return Collections.unmodifiableList(groupsByMember.getOrDefault(user.toString(), List.of()));
  }

  /** The API tokens of a user. */
  public List<UserEntry.Token> tokensOf(UserId user) {
    return Collections.unmodifiableList(tokensByOwner.getOrDefault(user, List.of()));
  }

  /** Replaces the entry with the same key, or inserts it after the last of its type. */
  public UserFile with(UserEntry entry) {
    return changed(List.of(), List.of(entry));
  }

  /** Without the entry. */
  public UserFile without(UserEntry entry) {
    return changed(List.of(entry), List.of());
  }

  /**
   * Removes some entries and then puts in others, as {@link #with} does. Every change copies the
   * whole file, so many entries belong in one call, not in a loop.
   */
  public UserFile changed(
      Collection<? extends UserEntry> removed, Collection<? extends UserEntry> put) {
    Set<String> replaced = new HashSet<>();
    removed.forEach(entry -> replaced.add(entry.key()));
    Map<String, UserEntry> unplaced = new LinkedHashMap<>();
    put.forEach(entry -> unplaced.put(entry.key(), entry));
    replaced.addAll(unplaced.keySet());
    List<Line> out = new ArrayList<>();
    for (Line old : lines) {
      if (!replaced.contains(old.key())) {
        out.add(old);
      } else if (unplaced.remove(old.key()) instanceof UserEntry entry) {
        out.add(Line.of(entry));
      }
    }
    if (out.isEmpty() || (!unplaced.isEmpty() && !out.getLast().text().isEmpty())) {
      out.add(new Line("", null, null)); // the file ended without a newline
    }
    unplaced.values().stream()
        .collect(Collectors.groupingBy(UserEntry::rank, TreeMap::new, Collectors.toList()))
        .forEach(
            (rank, same) -> out.addAll(place(out, rank), same.stream().map(Line::of).toList()));
    return new UserFile(out, notices);
  }

  private static int place(List<Line> lines, int rank) {
    for (int i = lines.size() - 1; i >= 0; i--) {
      UserEntry entry = lines.get(i).entry();
      if (entry != null && entry.rank() <= rank) {
        return i + 1;
      }
    }
    return lines.stream().allMatch(line -> line.entry() == null) ? lines.size() - 1 : 0;
  }

  /** Without these users, their tokens and their memberships; their ACL entries stay. */
  public UserFile withoutUsers(Collection<UserId> users) {
    List<UserEntry> removed = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (UserId id : users) {
      user(id).ifPresent(removed::add);
      removed.addAll(tokensOf(id));
      names.add(id.toString());
    }
    List<UserEntry> groups = new ArrayList<>();
    for (UserEntry.Group group : all(UserEntry.Group.class)) {
      Set<String> others = without(group.members(), names);
      if (others.size() < group.members().size()) {
        groups.add(new UserEntry.Group(group.name(), others, group.comment()));
      }
    }
    return changed(removed, groups);
  }

  /** These users and their tokens, as ACL entries name them. */
  public Set<String> holdersOf(Collection<UserId> users) {
    Set<String> holders = new HashSet<>();
    for (UserId user : users) {
      holders.add(user.toString());
      tokensOf(user).forEach(token -> holders.add(token.id().toString()));
    }
    return holders;
  }

  /** Removes a user, token or group from all ACL entries. */
  public UserFile withoutHolder(String holder) {
    return withoutHolders(Set.of(holder));
  }

  /** The VMIDs that a pool or a permission names, whether or not there is such a guest. */
  public Set<String> assignedVmids() {
    Set<String> ids = new HashSet<>();
    all(UserEntry.Pool.class).forEach(pool -> ids.addAll(pool.guests()));
    for (UserEntry.Acl acl : all(UserEntry.Acl.class)) {
      if (acl.path().startsWith("/vms/")) {
        ids.add(acl.path().substring("/vms/".length()));
      }
    }
    return ids;
  }

  /** Without the permissions on an object's path, and a storage's membership in pools. */
  public UserFile withoutObject(String path) {
    UserFile out = this;
    for (UserEntry.Acl acl : all(UserEntry.Acl.class)) {
      out = acl.path().equals(path) ? out.without(acl) : out;
    }
    for (UserEntry.Pool pool : all(UserEntry.Pool.class)) {
      Set<String> kept = new TreeSet<>(pool.storages());
      if (kept.removeIf(storage -> path.equals("/storage/" + storage))) {
        out = out.with(new UserEntry.Pool(pool.name(), pool.comment(), pool.guests(), kept));
      }
    }
    return out;
  }

  /** As {@link #withoutHolder}, for many. */
  public UserFile withoutHolders(Set<String> holders) {
    return withAclsReplaced(
        acl -> !common(acl.holders(), holders).isEmpty(),
        acl -> List.of(narrowed(acl, without(acl.holders(), holders), acl.roles())));
  }

  /** Removes a role from all ACL entries. */
  public UserFile withoutGrantsOf(String role) {
    return withAclsReplaced(
        acl -> acl.roles().contains(role),
        acl -> List.of(narrowed(acl, acl.holders(), without(acl.roles(), Set.of(role)))));
  }

  /** Grants roles on a path, replacing the holders' existing grants of these roles there. */
  public UserFile grant(UserEntry.Acl given) {
    UserFile out = revoke(given);
    for (UserEntry.Acl acl : out.all(UserEntry.Acl.class)) {
      if (acl.path().equals(given.path())
          && acl.propagate() == given.propagate()
          && acl.roles().equals(given.roles())) {
        Set<String> holders = new HashSet<>(acl.holders());
        holders.addAll(given.holders());
        return out.changed(
            List.of(acl),
            List.of(new UserEntry.Acl(acl.propagate(), acl.path(), holders, acl.roles())));
      }
    }
    return out.with(given);
  }

  /** Revokes roles on a path from holders, whether they propagate or not. */
  public UserFile revoke(UserEntry.Acl taken) {
    return withAclsReplaced(
        acl ->
            acl.path().equals(taken.path())
                && !common(acl.holders(), taken.holders()).isEmpty()
                && !common(acl.roles(), taken.roles()).isEmpty(),
        acl ->
            List.of(
                narrowed(acl, without(acl.holders(), taken.holders()), acl.roles()),
                narrowed(
                    acl,
                    common(acl.holders(), taken.holders()),
                    without(acl.roles(), taken.roles()))));
  }

  /** Replaces ACL entries by others, of which those without holders or roles are left out. */
  private UserFile withAclsReplaced(
      Predicate<UserEntry.Acl> which, Function<UserEntry.Acl, List<UserEntry.Acl>> by) {
    List<UserEntry.Acl> old = all(UserEntry.Acl.class).stream().filter(which).toList();
    return changed(
        old,
        old.stream()
            .flatMap(acl -> by.apply(acl).stream())
            .filter(acl -> !acl.holders().isEmpty() && !acl.roles().isEmpty())
            .toList());
  }

  private static UserEntry.Acl narrowed(UserEntry.Acl acl, Set<String> holders, Set<String> roles) {
    return new UserEntry.Acl(acl.propagate(), acl.path(), holders, roles);
  }

  private static Set<String> common(Set<String> some, Set<String> others) {
    return some.stream().filter(others::contains).collect(Collectors.toSet());
  }

  private static Set<String> without(Set<String> all, Set<String> some) {
    return all.stream().filter(item -> !some.contains(item)).collect(Collectors.toSet());
  }

  /**
   * Adds a user to existing groups.
   *
   * @param only also removes the user from all other groups
   */
  public UserFile withMember(UserId user, Collection<String> groups, boolean only) {
    Set<String> wanted = new HashSet<>(groups);
    List<UserEntry> changed = new ArrayList<>();
    for (UserEntry.Group group : all(UserEntry.Group.class)) {
      Set<String> members = new LinkedHashSet<>(group.members());
      if (wanted.contains(group.name())) {
        members.add(user.toString());
      } else if (only) {
        members.remove(user.toString());
      }
      if (members.size() != group.members().size()) {
        changed.add(new UserEntry.Group(group.name(), members, group.comment()));
      }
    }
    return changed(List.of(), changed);
  }
}
