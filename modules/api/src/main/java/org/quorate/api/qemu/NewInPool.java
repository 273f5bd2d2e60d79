package org.quorate.api.qemu;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.access.store.VmidClaims;
import org.quorate.access.users.UserEntry;
import org.quorate.access.users.UserFile;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.Tree;
import org.quorate.storage.BackupName;
import org.quorate.storage.usage.PreallocatedDisks;

/** The option {@code pool}: a new guest belongs to it from the start. */
final class NewInPool {
  private static final String POOL = "pool";

  private final Tree tree;
  private final FileLock lock;

  NewInPool(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.optional(POOL, Type.text(1, 128), "The pool that it belongs to");
  }

  /**
   * Where a guest goes.
   *
   * @param isNew false if it replaces a guest
   * @param claim when a pool took its VMID; see {@link VmidClaims}
   */
  record Placement(VmId vmid, Optional<String> pool, boolean isNew, Optional<Long> claim) {}

  /** For a new guest. Refuses a pool that does not exist, before anything is made. */
  Placement wanted(Call call, VmId vmid) throws IOException {
    return wanted(call, vmid, true);
  }

  /** As {@link #wanted(Call, VmId)}, also for a guest that replaces one. */
  Placement wanted(Call call, VmId vmid, boolean isNew) throws IOException {
    Optional<String> name = call.optional(POOL);
    if (name.isPresent() && find(users(), name.get()).isEmpty()) {
      throw ApiException.parameter(POOL, "no such pool '" + Quoted.of(name.get()) + "'");
    }
    // Whoever may restore this VMID's own backup brings the earlier guest back.
    boolean returns =
        call.optional("archive")
            .flatMap(BackupName::parse)
            .filter(backup -> backup.vmid().equals(vmid))
            .isPresent();
    boolean claims = name.isPresent() && !returns;
    return new Placement(
        vmid, name, isNew, claims ? Optional.of(Instant.now().getEpochSecond()) : Optional.empty());
  }

  PreallocatedDisks earlyDisks() {
    return new PreallocatedDisks(tree, lock);
  }

  UserFile users() throws IOException {
    return UserFile.parse(tree.read(UserFile.PATH).orElse(""));
  }

  /** The pool that the VMID is a member of. */
  static Optional<String> poolOf(UserFile file, VmId vmid) {
    return file.all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.guests().contains(vmid.toString()))
        .map(UserEntry.Pool::name)
        .findFirst();
  }

  private static Optional<UserEntry.Pool> find(UserFile file, String name) {
    return file.all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.name().equals(name))
        .findFirst();
  }

  /** Puts the guest there. It is made, so a pool that is gone meanwhile is only named. */
  void put(Placement placement, Progress log) throws IOException {
    VmId vmid = placement.vmid();
    Optional<String> wanted = placement.pool();
    if (placement.isNew()) {
      VmidClaims.write(tree, vmid, placement.claim());
      earlyDisks().forget(vmid);
    }
    if (wanted.isEmpty()) {
      return;
    }
    try {
      lock.edit(
          UserFile.PATH,
          () -> {
            UserFile file = users();
            UserEntry.Pool pool =
                find(file, wanted.get()).orElseThrow(() -> ApiException.failed("the pool is gone"));
            // One that replaces another guest may have its place in another pool.
            for (UserEntry.Pool one : file.all(UserEntry.Pool.class)) {
              Set<String> guests = new TreeSet<>(one.guests());
              if (one.equals(pool) ? guests.add(vmid.toString()) : guests.remove(vmid.toString())) {
                file =
                    file.with(
                        new UserEntry.Pool(one.name(), one.comment(), guests, one.storages()));
              }
            }
            tree.write(UserFile.PATH, file.text());
          });
    } catch (ApiException | Refused refused) {
      log.warn("VM " + vmid + " is in no pool: " + String.valueOf(refused.getMessage()).strip());
    }
  }
}
