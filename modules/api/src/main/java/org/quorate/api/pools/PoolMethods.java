package org.quorate.api.pools;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/**
 * {@code /pools}. A pool in a pool has a slash in its name, so the pool is a parameter, too: {@code
 * /pools?poolid=a/b}.
 */
public final class PoolMethods implements MethodSet {
  private static final String POOLS = "/pools";
  private static final String POOL = POOLS + "/{poolid}";

  /** Up to three levels, as paths of permissions have them. */
  private static final Type NAME =
      Type.matching("[A-Za-z0-9][A-Za-z0-9._-]{0,39}(/[A-Za-z0-9][A-Za-z0-9._-]{0,39}){0,2}");

  private static final Type COMMENT = Type.text(4096);

  private final AccessStore users;
  private final Function<Call, List<Map<String, Object>>> resources;

  /**
   * @param resources the rows of guests and storages that a caller sees
   */
  public PoolMethods(AccessStore users, Function<Call, List<Map<String, Object>>> resources) {
    this.users = users;
    this.resources = resources;
  }

  @Override
  public List<Method> methods() {
    Type members = Type.oneOf("qemu", "lxc", "storage");
    return List.of(
        new Method(
            Verb.GET,
            POOLS,
            "The pools that the caller may see; with poolid that one with its members.",
            Parameters.builder()
                .optional("poolid", NAME, "Only this pool")
                .optional("type", members, "Only members of this kind")
                .requires("type", "poolid")
                .build(),
            PoolRights.LIST,
            this::list),
        new Method(
            Verb.POST,
            POOLS,
            "Create a pool.",
            Parameters.builder()
                .required("poolid", NAME, "Its name; a/b for one in another")
                .optional("comment", COMMENT, "What it is for")
                .build(),
            PoolRights.ALLOCATE,
            this::create),
        new Method(
            Verb.PUT,
            POOLS,
            "Change a pool.",
            changes(true),
            new PoolRights(users).change(),
            this::change),
        new Method(
            Verb.DELETE,
            POOLS,
            "Delete an empty pool.",
            Parameters.builder().required("poolid", NAME, "Which").build(),
            PoolRights.ALLOCATE,
            this::delete),
        new Method(
            Verb.GET,
            POOL,
            "A pool and its members.",
            Parameters.builder().optional("type", members, "Only members of this kind").build(),
            PoolRights.READ,
            call -> whole(call, pool(users.file(), name(call)))),
        new Method(
            Verb.PUT,
            POOL,
            "Change a pool.",
            changes(false),
            new PoolRights(users).change(),
            this::change),
        new Method(
            Verb.DELETE,
            POOL,
            "Delete an empty pool.",
            Parameters.none(),
            PoolRights.ALLOCATE,
            this::delete));
  }

  private static Parameters changes(boolean named) {
    Parameters.Builder changes = Parameters.builder();
    if (named) {
      changes.required("poolid", NAME, "Which");
    }
    return changes
        .optional("comment", COMMENT, "What it is for")
        .optional("vms", Type.LIST, "Guests to put in")
        .optional("storage", Type.LIST, "Storages to put in")
        .optional("allow-move", Type.BOOLEAN, "Take guests out of the pool they are in")
        .optional("delete", Type.BOOLEAN, "Take the guests and storages out instead")
        .build();
  }

  private static String name(Call call) {
    return call.optional("poolid").orElseGet(() -> call.path("poolid"));
  }

  private static UserEntry.Pool pool(UserFile file, String name) {
    return file.all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.name().equals(name))
        .findFirst()
        .orElseThrow(() -> ApiException.failed("pool '" + Quoted.of(name) + "' does not exist"));
  }

  private Object list(Call call) {
    UserFile file = users.file();
    if (call.optional("poolid").isPresent()) {
      String name = name(call);

      return List.of(whole(call, pool(file, name)));
    }
    return file.all(UserEntry.Pool.class).stream().map(PoolMethods::row).toList();
  }

  private static Map<String, Object> row(UserEntry.Pool pool) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("poolid", pool.name());
    if (!pool.comment().isEmpty()) {
      row.put("comment", pool.comment());
    }
    return row;
  }

  private Map<String, Object> whole(Call call, UserEntry.Pool pool) {
    String type = call.optional("type").orElse("");
    List<Map<String, Object>> members = new ArrayList<>();
    for (Map<String, Object> one : resources.apply(call)) {
      boolean in =
          one.containsKey("vmid")
              ? pool.guests().contains(String.valueOf(one.get("vmid")))
              : pool.storages().contains(String.valueOf(one.get("storage")));
      if (in && (type.isEmpty() || type.equals(one.get("type")))) {
        members.add(one);
      }
    }
    Map<String, Object> row = row(pool);
    row.put("members", members);
    return row;
  }

  private @Nullable Object create(Call call) {
    String name = name(call);
    users.edit(
        file -> {
          if (file.all(UserEntry.Pool.class).stream().anyMatch(p -> p.name().equals(name))) {
            throw ApiException.failed("pool '" + name + "' already exists");
          }
          int parent = name.lastIndexOf('/');
          if (parent > 0) {
            var unused = pool(file, name.substring(0, parent));
          }
          String comment = call.optional("comment").orElse("");
          return file.with(new UserEntry.Pool(name, comment, Set.of(), Set.of()));
        });
    return null;
  }

  private @Nullable Object change(Call call) {
    String name = name(call);
    List<String> guests = call.list("vms").stream().map(id -> VmId.parse(id).toString()).toList();
    List<String> storages =
        call.list("storage").stream().map(id -> new StorageId(id).value()).toList();

    boolean out = call.flag("delete", false);
    users.edit(
        file -> {
          UserEntry.Pool pool = pool(file, name);
          UserFile others = out ? file : freed(call, file, name, guests);
          return others.with(
              new UserEntry.Pool(
                  name,
                  call.optional("comment").orElse(pool.comment()),
                  changed(pool.guests(), guests, out, "VM", name),
                  changed(pool.storages(), storages, out, "storage", name)));
        });
    return null;
  }

  /** A guest is in one pool at most. */
  private static UserFile freed(Call call, UserFile file, String name, List<String> guests) {
    UserFile left = file;
    for (UserEntry.Pool other : file.all(UserEntry.Pool.class)) {
      Set<String> kept = new TreeSet<>(other.guests());
      if (other.name().equals(name) || !kept.removeAll(guests)) {
        continue;
      }
      if (!call.flag("allow-move", false)) {
        Set<String> taken = new TreeSet<>(other.guests());
        taken.removeAll(kept);
        throw ApiException.failed(
            "VM "
                + String.join(", ", taken)
                + " is in pool '"
                + other.name()
                + "': allow-move=1 takes it from there");
      }

      left = left.with(new UserEntry.Pool(other.name(), other.comment(), kept, other.storages()));
    }
    return left;
  }

  private static Set<String> changed(
      Set<String> before, List<String> named, boolean out, String what, String pool) {
    Set<String> after = new TreeSet<>(before);
    for (String one : named) {
      if (out && !after.remove(one)) {
        throw new InvalidInput(what + " " + one + " is not in pool '" + pool + "'");
      }
      if (!out) {
        after.add(one);
      }
    }
    return after;
  }

  private @Nullable Object delete(Call call) {
    String name = name(call);
    users.edit(
        file -> {
          UserEntry.Pool pool = pool(file, name);
          boolean parent =
              file.all(UserEntry.Pool.class).stream()
                  .anyMatch(other -> other.name().startsWith(name + "/"));
          if (parent || !pool.guests().isEmpty() || !pool.storages().isEmpty()) {
            throw ApiException.failed("pool '" + name + "' is not empty");
          }
          return file.without(pool).withoutObject("/pool/" + name);
        });
    return null;
  }
}
