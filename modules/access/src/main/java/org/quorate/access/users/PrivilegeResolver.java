package org.quorate.access.users;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.quorate.model.UserId;

/**
 * Computes the privileges of users and tokens from a {@link UserFile}.
 *
 * <p>From {@code /} down to the path, the roles on a level replace the inherited ones: the user's
 * own roles if there are any, otherwise the union of the groups' roles. An entry that does not
 * propagate applies to its own path only. {@code NoAccess} among the roles removes all privileges.
 * A pool's guests and storages also get the roles on the pool. An undefined role grants nothing,
 * but replaces inherited roles like any other.
 */
public final class PrivilegeResolver {
  /** A few megabytes of cache; beyond that, privileges are computed each time. */
  private static final int DECIDED_MAX = 50_000;

  private static final List<String> TOPS =
      List.of("/", "/access", "/access/groups", "/nodes", "/pool", "/sdn", "/storage", "/vms");

  private final UserFile file;

  /** Path to holder to role to whether it propagates. */
  private final Map<String, Map<String, Map<String, Boolean>>> given = new HashMap<>();

  /** Cached results; lists query every guest that they show. */
  private final Map<Question, SortedMap<String, Boolean>> decided = new ConcurrentHashMap<>();

  /** Each distinct answer once, so that an entry of {@link #decided} takes only a few words. */
  private final Map<SortedMap<String, Boolean>, SortedMap<String, Boolean>> answers =
      new ConcurrentHashMap<>();

  /**
   * A cache key for all queries with the same result.
   *
   * @param below refers not to {@code path} itself, but to the paths below it that have no entries
   *     of their own or in between
   */
  private record Question(UserId who, String path, boolean below) {}

  /** Maps the paths of guests and storages to those of their pools. */
  private final Map<String, List<String>> pools = new HashMap<>();

  public PrivilegeResolver(UserFile file) {
    this.file = file;
    for (UserEntry.Acl acl : file.all(UserEntry.Acl.class)) {
      Map<String, Map<String, Boolean>> here =
          given.computeIfAbsent(acl.path(), path -> new HashMap<>());
      for (String holder : acl.holders()) {
        Map<String, Boolean> roles = here.computeIfAbsent(holder, who -> new HashMap<>());
        acl.roles().forEach(role -> roles.put(role, acl.propagate()));
      }
    }

    for (UserEntry.Pool pool : file.all(UserEntry.Pool.class)) {
      String path = "/pool/" + pool.name();
      pool.guests().forEach(id -> add(pools, "/vms/" + id, path));
      pool.storages().forEach(id -> add(pools, "/storage/" + id, path));
    }
  }

  public UserFile file() {
    return file;
  }

  private static void add(Map<String, List<String>> lists, String key, String item) {
    lists.computeIfAbsent(key, k -> new ArrayList<>()).add(item);
  }

  /**
   * Whether a user or token exists, is enabled and has not expired. For a token, the same must hold
   * for its owner. root@pam needs no line, but an existing one applies. An unparsable line disables
   * its user or token.
   *
   * @param now seconds since 1970
   */
  public boolean active(UserId who, long now) {
    if (file.isDamaged(who)) {
      return false;
    }
    if (who.isToken()) {
      return active(who.owner(), now)
          && file.token(who).filter(token -> valid(token.expire(), now)).isPresent();
    }
    return file.user(who)
        .map(user -> user.enabled() && valid(user.expire(), now))
        .orElseGet(() -> who.equals(UserId.ROOT));
  }

  private static boolean valid(long expire, long now) {
    return expire == 0 || expire > now;
  }

  /** The privileges of an active user or token on a path, each with whether it propagates. */
  public SortedMap<String, Boolean> on(UserId who, String path) {
    Question question = question(who, path);
    SortedMap<String, Boolean> known = decided.get(question);
    if (known == null) {
      known = Collections.unmodifiableSortedMap(decide(who, path));
      if (decided.size() < DECIDED_MAX) {
        decided.put(question, answers.computeIfAbsent(known, first -> first));
      }
    }
    return known;
  }

  private Question question(UserId who, String path) {
    if (given.containsKey(path) || pools.containsKey(path)) {
      return new Question(who, path, false);
    }
    for (int slash = path.lastIndexOf('/'); slash > 0; slash = path.lastIndexOf('/', slash - 1)) {
      String parent = path.substring(0, slash);
      if (given.containsKey(parent)) {
        return new Question(who, parent, true);
      }
    }
    return new Question(who, "/", true);
  }

  private SortedMap<String, Boolean> decide(UserId who, String path) {
    SortedMap<String, Boolean> held = new TreeMap<>();
    if (who.equals(UserId.ROOT)) {
      Roles.PRIVILEGES.forEach(privilege -> held.put(privilege, true));
      return held;
    }
    if (!who.isToken()) {
      return privileges(roles(who, path));
    }
    SortedMap<String, Boolean> owners = on(who.owner(), path);
    UserEntry.Token token = file.token(who).orElse(null);
    if (token == null) {
      return held;
    }
    if (!token.separated()) {
      return owners;
    }
    privileges(roles(who, path))
        .forEach((privilege, propagates) -> {
          Boolean owner = owners.get(privilege);
          if (owner != null) {
            held.put(privilege, propagates && owner);
          }
        });
    return held;
  }

  /** The paths to list: the top-level paths, and those with ACL entries or pool membership. */
  public SortedSet<String> paths() {
    SortedSet<String> paths = new TreeSet<>(TOPS);
    paths.addAll(given.keySet());
    paths.addAll(pools.keySet());
    return paths;
  }

  private Map<String, Boolean> roles(UserId holder, String path) {
    Map<String, Boolean> roles = new HashMap<>(inherited(holder, path));
    for (String pool : pools.getOrDefault(path, List.of())) {
      inherited(holder, pool).keySet().forEach(role -> roles.putIfAbsent(role, false));
    }
    return roles;
  }

  private Map<String, Boolean> inherited(UserId holder, String path) {
    Map<String, Boolean> roles = Map.of();
    for (String level : AccessPath.levels(path)) {
      Map<String, Map<String, Boolean>> here = given.getOrDefault(level, Map.of());
      boolean end = level.equals(path);
      Map<String, Boolean> found = counting(here.getOrDefault(holder.toString(), Map.of()), end);
      if (found.isEmpty()) {
        for (String group : file.groupsOf(holder)) {
          counting(here.getOrDefault("@" + group, Map.of()), end)
              .forEach((role, propagates) -> found.merge(role, propagates, Boolean::logicalOr));
        }
      }
      roles = found.isEmpty() ? roles : found;
    }
    return roles;
  }

  private static Map<String, Boolean> counting(Map<String, Boolean> roles, boolean end) {
    Map<String, Boolean> out = new HashMap<>(roles);
    out.values().removeIf(propagates -> !end && !propagates);
    return out;
  }

  private SortedMap<String, Boolean> privileges(Map<String, Boolean> roles) {
    SortedMap<String, Boolean> held = new TreeMap<>();
    if (roles.containsKey(Roles.NO_ACCESS)) {
      return held;
    }
    roles.forEach((role, propagates) ->
        file.privilegesOf(role)
            .orElse(Set.of())
            .forEach(one -> held.merge(one, propagates, Boolean::logicalOr)));
    return held;
  }

  /** Every privilege that the user holds on at least one path. */
  public Set<String> anywhere(UserId user) {
    if (user.equals(UserId.ROOT)) {
      return Roles.PRIVILEGES;
    }
    return paths().stream()
        .flatMap(path -> on(user, path).keySet().stream())
        .collect(Collectors.toSet());
  }
}
