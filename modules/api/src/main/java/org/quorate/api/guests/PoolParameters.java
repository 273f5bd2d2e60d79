package org.quorate.api.guests;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.VmId;
import org.quorate.storage.BackupName;

/** The option {@code pool}: a new guest belongs to it from the start. */
public final class PoolParameters {
  private static final String POOL = "pool";

  private PoolParameters() {}

  /**
   * @param noun what the description calls the guest
   */
  public static Parameters.Builder declare(Parameters.Builder to, String noun) {
    return to.optional(POOL, Type.text(1, 128), "Pool to add the " + noun + " to");
  }

  /**
   * Refuses a pool that does not exist, before anything is created.
   *
   * @param isNew false if the guest replaces another
   */
  public static PoolPlacement read(Call call, GuestPools pools, VmId vmid, boolean isNew)
      throws IOException {
    Optional<String> name = call.optional(POOL);
    if (name.isPresent() && !pools.exists(name.get())) {
      throw ApiException.parameter(
          POOL,
          Message.of("allocation.unknown-pool", "no such pool '{pool}'", Quoted.of(name.get())));
    }
    Optional<VmId> restored =
        call.optional("archive")
            .or(() -> call.optional("ostemplate"))
            .flatMap(BackupName::parse)
            .map(BackupName::vmid);
    return PoolPlacement.of(vmid, name, isNew, restored, Instant.now());
  }
}
