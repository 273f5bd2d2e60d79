package org.quorate.guest.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.Recovery.Outcome;

/**
 * Recovers an operation whose state is in the guest's configuration, with quorum and the guest's
 * lock. Any other operation on the guest has priority.
 */
public record ConfigRecovery<C extends GuestConfig>(
    ConfigStore<C> store, GuestLocks locks, Cluster cluster, Step<C> step) implements Recovery {
  /** Completes or undoes what the configuration shows. */
  public interface Step<C> {
    void run(VmId vmid, C config, Progress progress) throws IOException, InterruptedException;
  }

  @Override
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locks.take(vmid, Duration.ZERO)) {
      if (held == null || !cluster.quorate()) {
        return Outcome.RETRY;
      }
      Optional<C> config = store.read(vmid);
      if (config.isPresent()) {
        step.run(vmid, config.get(), progress);
      }
      return Outcome.DONE;
    }
  }
}
