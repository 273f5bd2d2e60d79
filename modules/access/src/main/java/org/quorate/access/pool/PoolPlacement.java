package org.quorate.access.pool;

import java.time.Instant;
import java.util.Optional;
import org.quorate.model.VmId;

/**
 * The pool that a created, cloned or restored guest goes into.
 *
 * @param isNew false if it replaces a guest
 * @param claim when the pool took its VMID; see {@link org.quorate.access.store.VmidClaims}
 */
public record PoolPlacement(VmId vmid, Optional<String> pool, boolean isNew, Optional<Long> claim) {
  /**
   * The placement that a request asks for.
   *
   * @param restored the VMID of the backup that is restored. A caller who may restore this VMID's
   *     own backup brings the earlier guest back, and keeps access to its other backups.
   */
  public static PoolPlacement of(
      VmId vmid, Optional<String> pool, boolean isNew, Optional<VmId> restored, Instant now) {
    boolean claims = pool.isPresent() && !restored.equals(Optional.of(vmid));
    return new PoolPlacement(
        vmid, pool, isNew, claims ? Optional.of(now.getEpochSecond()) : Optional.empty());
  }
}
