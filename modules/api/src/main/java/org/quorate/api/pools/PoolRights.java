package org.quorate.api.pools;

import java.util.List;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/** The permission rules of pools. Adding a member gives it to everyone who holds the pool. */
record PoolRights(AccessStore users) {
  private static final String POOL = "/pool/{poolid}";

  static final Permission ALLOCATE = Permission.on(POOL, "Pool.Allocate");
  static final Permission READ = Permission.on(POOL, "Pool.Audit");
  static final Permission LIST = Permission.rows(POOL, "Pool.Audit").and(READ.ifGiven("poolid"));

  Permission change() {
    return ALLOCATE.and(
        Permission.guarded(
            "Permissions.Modify on each specified member (VM.Allocate is sufficient for a guest,"
                + " Datastore.Allocate for a storage); with `allow-move`: Pool.Allocate on the guest's"
                + " current pool",
            this::requireMembers));
  }

  private void requireMembers(Call call) {
    List<String> guests = call.list("vms").stream().map(id -> VmId.parse(id).toString()).toList();
    guests.forEach(id -> call.require("/vms/" + id, "Permissions.Modify", "VM.Allocate"));
    for (String id : call.list("storage")) {
      call.require("/storage/" + new StorageId(id), "Permissions.Modify", "Datastore.Allocate");
    }
    if (call.flag("allow-move", false)) {
      users.file().all(UserEntry.Pool.class).stream()
          .filter(pool -> guests.stream().anyMatch(pool.guests()::contains))
          .forEach(pool -> call.require("/pool/" + pool.name(), "Pool.Allocate"));
    }
  }
}
