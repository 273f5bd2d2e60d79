package org.quorate.api.qemu;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.store.VmidClaims;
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
final class PoolPlacement {
  private static final String POOL = "pool";

  private final Tree tree;
  private final FileLock lock;
  private final GuestPools pools;

  PoolPlacement(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
    this.pools = new GuestPools(tree, lock);
  }

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.optional(POOL, Type.text(1, 128), "Pool to add the VM to");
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
    if (name.isPresent() && !pools.exists(name.get())) {
      throw ApiException.parameter(POOL, "no such pool '" + Quoted.of(name.get()) + "'");
    }
    // A caller who may restore this VMID's own backup brings the earlier guest back.
    boolean returns =
        call.optional("archive")
            .flatMap(BackupName::parse)
            .filter(backup -> backup.vmid().equals(vmid))
            .isPresent();
    boolean claims = name.isPresent() && !returns;
    return new Placement(
        vmid, name, isNew, claims ? Optional.of(Instant.now().getEpochSecond()) : Optional.empty());
  }

  GuestPools membership() {
    return pools;
  }

  PreallocatedDisks preallocatedDisks() {
    return new PreallocatedDisks(tree, lock);
  }

  /**
   * Adds the guest to its pool. The guest already exists, so a pool that was deleted meanwhile is
   * only reported.
   */
  void put(Placement placement, Progress log) throws IOException {
    VmId vmid = placement.vmid();
    Optional<String> wanted = placement.pool();
    if (placement.isNew()) {
      VmidClaims.write(tree, vmid, placement.claim());
      preallocatedDisks().forget(vmid);
    }
    if (wanted.isEmpty()) {
      return;
    }
    try {
      pools.assign(vmid, wanted.get());
    } catch (Refused refused) {
      log.warn(
          "VM "
              + vmid
              + " was not added to the pool: "
              + String.valueOf(refused.getMessage()).strip());
    }
  }
}
