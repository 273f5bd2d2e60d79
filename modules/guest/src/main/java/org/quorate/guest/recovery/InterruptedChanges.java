package org.quorate.guest.recovery;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.clone.GuestTemplates;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;

/**
 * Recovers snapshot operations and template conversions that a daemon's death interrupted, as the
 * configurations show them. An incomplete snapshot is undone; everything else is completed.
 */
public record InterruptedChanges(
    VmConfigStore store, GuestLocks locks, Cluster cluster, Snapshots snapshots, Clones clones) {
  /** The operation that left this configuration locked, if it is one of these. */
  static Optional<Operation> detect(VmId vmid, VmConfig config) {
    if (Hibernation.isLocked(config)) {
      return Optional.of(Hibernation.KIND.of(vmid.toString()));
    }
    return GuestSnapshots.detect(Snapshots.KIND, vmid, config)
        .or(() -> GuestTemplates.detect(Clones.TEMPLATE_CONVERSION, vmid, config));
  }

  /**
   * Recovers {@link Snapshots#KIND} and {@link Clones#TEMPLATE_CONVERSION}, by the configuration.
   */
  Outcome recover(Operation operation, Progress progress) throws IOException, InterruptedException {
    return new ConfigRecovery<>(store, locks, cluster, this::finish).recover(operation, progress);
  }

  /** Each acts only on its own lock. */
  private void finish(VmId vmid, VmConfig config, Progress progress)
      throws IOException, InterruptedException {
    snapshots.recover(vmid, config, progress);
    clones.templates().recover(vmid, config, progress);
  }
}
