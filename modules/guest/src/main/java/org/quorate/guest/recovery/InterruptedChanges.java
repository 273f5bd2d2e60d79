package org.quorate.guest.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lifecycle.Hibernation;
import org.quorate.guest.migration.nodes.Cluster;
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
  /** Any other operation on the guest has priority. */
  private static final Duration NO_WAIT = Duration.ZERO;

  /** The operation that left this configuration locked, if it is one of these. */
  static Optional<Operation> detect(VmId vmid, VmConfig config) {
    if (Clones.isBegun(config)) {
      return Optional.of(Clones.TEMPLATE_CONVERSION.of(vmid.toString()));
    }
    if (Hibernation.isLocked(config)) {
      return Optional.of(Hibernation.KIND.of(vmid.toString()));
    }
    String snapshot = inHand(config);
    if (snapshot.isEmpty()) {
      return Optional.empty();
    }
    Operation operation = Snapshots.KIND.of(vmid.toString());
    String phase = state(config, snapshot);
    return Optional.of(
        Snapshots.KIND.phases().contains(phase) ? operation.inPhase(phase) : operation);
  }

  /** The snapshot of a locked guest's unfinished operation; empty if there is none. */
  private static String inHand(VmConfig config) {
    return config.get("lock").isEmpty()
        ? ""
        : ConfigLock.unfinishedRollback(config)
            .or(
                () ->
                    config.snapshots().stream()
                        .filter(name -> !state(config, name).isEmpty())
                        .filter(name -> !state(config, name).equals(Snapshots.LOST))
                        .findFirst())
            .orElse("");
  }

  private static String state(VmConfig config, String snapshot) {
    return config.snapshot(snapshot).orElseThrow().getOrDefault(ConfigLock.SNAPSHOT_STATE, "");
  }

  /**
   * Recovers {@link Snapshots#KIND} and {@link Clones#TEMPLATE_CONVERSION}, by the configuration.
   */
  Outcome recover(Operation operation, Progress progress) throws IOException, InterruptedException {
    if (!cluster.quorate()) {
      return Outcome.RETRY;
    }
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locks.take(vmid, NO_WAIT)) {
      if (held == null) {
        return Outcome.RETRY;
      }
      finish(vmid, progress);
      return Outcome.DONE;
    }
  }

  private void finish(VmId vmid, Progress told) throws IOException, InterruptedException {
    if (!store.local().contains(vmid)) {
      return; // it runs elsewhere now
    }
    VmConfig config = store.require(vmid);
    VmConfig unlocked = config.without("lock");
    String snapshot = inHand(config);

    if (Clones.isBegun(config)) {
      clones.makeTemplate(vmid, unlocked, told);
    } else if (ConfigLock.unfinishedRollback(config).filter(snapshot::equals).isPresent()) {
      snapshots.applyRollback(vmid, config, snapshot, told);
    } else if (!snapshot.isEmpty()) {
      snapshots.remove(vmid, unlocked, snapshot, false, told);
    }
  }
}
