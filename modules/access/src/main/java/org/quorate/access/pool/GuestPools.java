package org.quorate.access.pool;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.access.store.GuestGrants;
import org.quorate.access.store.VmidClaims;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.FileLock;
import org.quorate.tree.GuestEntries;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pool membership of guests in user.cfg, as guests are created and destroyed. */
public final class GuestPools {
  private static final Logger LOG = LoggerFactory.getLogger(GuestPools.class);
  private static final int POOL_GUESTS = 3;
  private static final int ACL_PATH = 2;

  private final Tree tree;
  private final FileLock lock;

  public GuestPools(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  public boolean exists(String pool) throws IOException {
    return find(users(), pool).isPresent();
  }

  /** Whether a pool or a permission refers to this ID. */
  public boolean isAssigned(VmId vmid) throws IOException {
    return users().assignedVmids().contains(vmid.toString());
  }

  /** The pool that the VMID is a member of. */
  public Optional<String> poolOf(VmId vmid) throws IOException {
    return users().all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.guests().contains(vmid.toString()))
        .map(UserEntry.Pool::name)
        .findFirst();
  }

  /**
   * Adds a guest to its pool, and makes the permissions on its VMID its own. The guest already
   * exists, so a pool that was deleted meanwhile is only reported.
   *
   * @throws Refused if it has to be repeated
   */
  public void add(GuestType type, PoolPlacement placement, Progress log) throws IOException {
    VmId vmid = placement.vmid();
    if (placement.isNew()) {
      VmidClaims.write(tree, vmid, placement.claim());
      returnGrants(vmid, log);
    }
    try {
      placement.pool().ifPresent(pool -> assign(vmid, pool));
    } catch (Refused refused) {
      if (exists(placement.pool().orElseThrow())) {
        throw refused;
      }
      log.warn(
          type.label(vmid) + " was not added to the pool: " + ErrorText.describe(refused).strip());
    }
    new GuestGrants(tree).record(users(), vmid);
  }

  /** A guest that is restored under its VMID gets back what {@link #vacate} has taken. */
  private void returnGrants(VmId vmid, Progress log) throws IOException {
    GuestGrants grants = new GuestGrants(tree);
    UserFile seen = users();
    if (!grants.withReturned(seen, vmid).text().equals(seen.text())) {
      lock.edit(
          UserFile.PATH,
          () -> tree.write(UserFile.PATH, grants.withReturned(users(), vmid).text()));
      log.line("the restored guest keeps its pool and permissions");
    }
  }

  /** Before a free VMID is taken: revokes what was given for a guest that had it. */
  public void vacate(VmId vmid) throws IOException {
    GuestGrants grants = new GuestGrants(tree);
    if (!grants.hasRecord(vmid) || grants.holders().containsKey(vmid)) {
      return;
    }
    UserFile seen = users();
    if (grants.withoutLeftovers(seen, vmid).text().equals(seen.text())) {
      grants.end(vmid);
      return;
    }
    lock.edit(
        UserFile.PATH,
        () -> {
          if (!grants.holders().containsKey(vmid)) {
            UserFile before = users();
            tree.write(UserFile.PATH, grants.withoutLeftovers(before, vmid).text());
            grants.withdraw(before, vmid);
            LOG.info("revoked the permissions of the former guest with the VMID {}", vmid);
          }
        });
  }

  /** Records what these guests were given by 0.4.0, or in an editor. */
  public void recordGrants(Collection<VmId> guests) throws IOException {
    GuestGrants grants = new GuestGrants(tree);
    UserFile seen = users();
    Set<String> assigned = seen.assignedVmids();
    for (VmId vmid : guests) {
      if (assigned.contains(vmid.toString()) && !grants.isRecorded(seen, vmid)) {
        lock.edit(
            UserFile.PATH,
            () -> {
              if (grants.holders().get(vmid) == GuestGrants.Holder.GUEST) {
                grants.record(users(), vmid);
              }
            });
      }
    }
  }

  /** Removes a destroyed guest's permissions, pool membership and claim. */
  public static void forget(GuestEntries guest) throws IOException, InterruptedException {
    UserFile users = UserFile.parse(guest.tree().read(UserFile.PATH).orElse(""));
    new GuestGrants(guest.tree()).record(users, guest.vmid());
    guest.removeFrom(UserFile.PATH, GuestPools::withoutGuest);
    guest.removeFile(VmidClaims.path(guest.vmid()));
  }

  /**
   * Makes the guest a member of this pool and of no other.
   *
   * @throws Refused if the pool does not exist or the file cannot be written
   */
  public void assign(VmId vmid, String name) {
    lock.edit(
        UserFile.PATH,
        () -> {
          UserFile file = users();
          UserEntry.Pool pool =
              find(file, name)
                  .orElseThrow(() ->
                      new Refused(Message.of("access.pool-gone", "the pool no longer exists")));
          // One that replaces another guest may have its place in another pool.
          for (UserEntry.Pool one : file.all(UserEntry.Pool.class)) {
            Set<String> guests = new TreeSet<>(one.guests());
            if (one.equals(pool) ? guests.add(vmid.toString()) : guests.remove(vmid.toString())) {
              file =
                  file.with(new UserEntry.Pool(one.name(), one.comment(), guests, one.storages()));
            }
          }
          tree.write(UserFile.PATH, file.text());
        });
  }

  /**
   * {@code user.cfg} without the guest's own permissions and pool membership: the next guest with
   * its VMID must not inherit them.
   */
  public static String withoutGuest(String text, VmId vmid) {
    List<String> lines = new ArrayList<>();
    for (String line : text.split("\n", -1)) {
      String[] fields = line.split(":", -1);
      if (fields[0].equals("acl")
          && fields.length > ACL_PATH
          && fields[ACL_PATH].equals("/vms/" + vmid)) {
        continue;
      }
      if (fields[0].equals("pool") && fields.length > POOL_GUESTS) {
        fields[POOL_GUESTS] = vmid.removedFrom(fields[POOL_GUESTS]);
        lines.add(String.join(":", fields));
      } else {
        lines.add(line);
      }
    }
    return String.join("\n", lines);
  }

  private UserFile users() throws IOException {
    return UserFile.parse(tree.read(UserFile.PATH).orElse(""));
  }

  private static Optional<UserEntry.Pool> find(UserFile file, String name) {
    return file.all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.name().equals(name))
        .findFirst();
  }

  /** The pool of each guest that is in one, by VMID. */
  public static Map<String, String> byGuest(Tree tree) throws IOException {
    Map<String, String> pools = new HashMap<>();
    for (UserEntry.Pool pool :
        UserFile.parse(tree.read(UserFile.PATH).orElse("")).all(UserEntry.Pool.class)) {
      pool.guests().forEach(vmid -> pools.putIfAbsent(vmid, pool.name()));
    }
    return pools;
  }
}
