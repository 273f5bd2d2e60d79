package org.quorate.guest.lxc.driver;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.backup.BackupCleanup;
import org.quorate.guest.lxc.clone.ContainerTemplates;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.files.ContainerStore;
import org.quorate.guest.lxc.snapshot.ContainerFreeze;
import org.quorate.guest.lxc.snapshot.ContainerSnapshots;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.Recovery.Outcome;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers the interrupted snapshots, template conversions and backups of containers. See
 * docs/internals/design/0016-operation-journal.md.
 */
record CopyRecovery(SharedWithVms node, ContainerStore store, CopyWiring copies) {
  private static final Logger log = LoggerFactory.getLogger(CopyRecovery.class);

  /** Completes or undoes what the configuration shows. */
  private interface Step {
    void run(VmId vmid, ContainerConfig config, Progress progress)
        throws IOException, InterruptedException;
  }

  /** Detects the operations that have left a lock, and registers all kinds. */
  void start() {
    Journal journal = node.journal();
    journal.register(ContainerFreeze.KIND, copies.freeze::recover);
    try {
      store.local().forEach(this::detect);
    } catch (IOException unreadable) {
      log.warn(
          "cannot check the containers for interrupted operations: {}", unreadable.getMessage());
    }
    journal.register(ContainerSnapshots.KIND, locked(copies.snapshots::recover));
    journal.register(ContainerTemplates.KIND, locked(copies.templates::recover));
    journal.register(BackupCleanup.KIND, copies.backupCleanup::recover);
  }

  private void detect(VmId vmid) {
    try {
      store
          .read(vmid)
          .flatMap(
              config ->
                  ContainerSnapshots.detect(vmid, config)
                      .or(() -> ContainerTemplates.detect(vmid, config))
                      .or(() -> BackupCleanup.detect(vmid, config)))
          .ifPresent(node.journal()::detected);
    } catch (IOException unreadable) {
      log.warn(
          "CT {}: cannot check for an interrupted operation: {}", vmid, unreadable.getMessage());
    }
  }

  /** Any other operation on the container has priority. */
  private Recovery locked(Step step) {
    return (Operation operation, Progress progress) -> {
      VmId vmid = VmId.parse(operation.subject());
      try (GuestLocks.Held held = node.locks().take(vmid, Duration.ZERO)) {
        if (held == null || !node.cluster().quorate()) {
          return Outcome.RETRY;
        }
        Optional<ContainerConfig> config = store.read(vmid);
        if (config.isPresent()) {
          step.run(vmid, config.get(), progress);
        }
        return Outcome.DONE;
      }
    };
  }
}
