package org.quorate.access.pool;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.UserId;
import org.quorate.model.VmId;

/** Creates, changes and deletes pools. */
public final class PoolEditor {
  /** Clients recognize a failed deletion by these words. */
  private static final Message DELETE_FAILED =
      Message.of("access.pool-delete-failed", "delete pool failed: ");

  private final AccessStore users;

  public PoolEditor(AccessStore users) {
    this.users = users;
  }

  /**
   * A change of a pool.
   *
   * @param comment empty keeps the present one
   * @param remove the guests and storages leave the pool instead of joining it
   * @param allowMove a guest may be taken out of another pool
   */
  public record Change(
      Optional<String> comment,
      List<VmId> guests,
      List<StorageId> storages,
      boolean remove,
      boolean allowMove) {}

  /** The pool; refuses an unknown name. */
  public UserEntry.Pool get(String name) {
    return pool(users.file(), name);
  }

  private static UserEntry.Pool pool(UserFile file, String name) {
    return file.pool(name).orElseThrow(() -> ObjectKind.POOL.missing(name));
  }

  /** Creates an empty pool; the parent of a nested one must exist. */
  public void create(String name, String comment) {
    users.edit(file -> {
      if (file.pool(name).isPresent()) {
        throw new Refused(Message.of("access.pool-exists", "pool '{pool}' already exists", name));
      }
      int parent = name.lastIndexOf('/');
      if (parent > 0) {
        var unused = pool(file, name.substring(0, parent));
      }

      return file.with(new UserEntry.Pool(name, comment, Set.of(), Set.of()));
    });
  }

  public void update(String name, Change change, UserId caller) {
    List<String> guests = change.guests().stream().map(VmId::toString).toList();
    List<String> storages = change.storages().stream().map(StorageId::value).toList();
    boolean out = change.remove();
    users.grantOn(
        out ? List.of() : change.guests(),
        caller,
        file -> {
          UserEntry.Pool pool = pool(file, name);
          UserFile others = out ? file : freed(file, name, guests, change.allowMove());
          return others.with(
              new UserEntry.Pool(
                  name,
                  change.comment().orElse(pool.comment()),
                  changed(
                      pool.guests(),
                      guests,
                      out,
                      id ->
                          Message.of(
                              "access.pool-lacks-guest",
                              "VM {vmid} is not in pool '{pool}'",
                              id,
                              name)),
                  changed(
                      pool.storages(),
                      storages,
                      out,
                      id ->
                          Message.of(
                              "access.pool-lacks-storage",
                              "storage {storage} is not in pool '{pool}'",
                              id,
                              name))));
        });
  }

  /** A guest is in one pool at most. */
  private static UserFile freed(
      UserFile file, String name, List<String> guests, boolean allowMove) {
    UserFile left = file;
    for (UserEntry.Pool other : file.all(UserEntry.Pool.class)) {
      Set<String> kept = new TreeSet<>(other.guests());
      if (other.name().equals(name) || !kept.removeAll(guests)) {
        continue;
      }
      if (!allowMove) {
        Set<String> taken = new TreeSet<>(other.guests());
        taken.removeAll(kept);
        throw new Refused(
            Message.of(
                "access.guest-in-other-pool",
                "VM {vmids} is already in pool '{pool}': set allow-move=1 to move it",
                taken,
                other.name()));
      }

      left = left.with(new UserEntry.Pool(other.name(), other.comment(), kept, other.storages()));
    }
    return left;
  }

  private static Set<String> changed(
      Set<String> before, List<String> named, boolean out, Function<String, Message> absent) {
    Set<String> after = new TreeSet<>(before);
    for (String one : named) {
      if (out && !after.remove(one)) {
        throw new InvalidInput(absent.apply(one));
      }
      if (!out) {
        after.add(one);
      }
    }
    return after;
  }

  /** Deletes an empty pool and the permissions on it. */
  public void delete(String name) {
    users.edit(file -> {
      UserEntry.Pool pool =
          file.pool(name).orElseThrow(() -> ObjectKind.POOL.missing(name).prefixed(DELETE_FAILED));
      boolean parent =
          file.all(UserEntry.Pool.class).stream()
              .anyMatch(other -> other.name().startsWith(name + "/"));
      if (parent || !pool.guests().isEmpty() || !pool.storages().isEmpty()) {
        throw new Refused(
                Message.of(
                    "access.pool-not-empty",
                    "pool '{pool}' is not empty: remove its guests, storages and nested pools first",
                    name))
            .prefixed(DELETE_FAILED);
      }
      return file.without(pool).withoutObject("/pool/" + name);
    });
  }
}
