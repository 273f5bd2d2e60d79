package org.quorate.guest.recovery;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.backup.Backups;
import org.quorate.guest.blocks.PointInTimeView;
import org.quorate.guest.cleanup.ExitWatcher;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.migration.files.MigrationRecords;
import org.quorate.guest.migration.live.LiveMigration;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.replication.files.SourceTokens;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.replication.source.Replication;
import org.quorate.guest.runtime.GuestFreeze;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a daemon that begins does with the guests that it finds. */
public record Reattach(
    GuestSettings settings,
    ConfigStore store,
    Storages storages,
    LocalReplicas replicas,
    GuestLocker locker,
    QemuProcesses processes,
    RuntimeCleanup cleanup,
    MigrationRecords marks,
    GuestFreeze guestFreeze,
    DiskSnapshots diskSnapshots,
    DiskMove.Factory diskMoveFactory,
    ExitWatcher endings,
    LiveMigration migrations,
    Backups backups,
    OrphanedAllocations makings,
    InterruptedChanges begun,
    RecoveryListener findings) {
  private static final Logger log = LoggerFactory.getLogger(Reattach.class);

  /** Looks after those that run, and tidies up after those that ended. */
  public void run() throws IOException, InterruptedException {
    Thread.ofPlatform().daemon().name("uploads").start(this::sweep); // a storage may hang
    guestFreeze.recover();
    makings.look();
    for (VmId vmid : store.local()) {
      if (marks.has(vmid)) {
        findings.found(vmid, "its migration goes on");
        continue;
      }
      try (GuestLocks.Held held = locker.lock(vmid)) {
        Optional<QemuProcess> process = processes.find(vmid);
        if (process.isPresent()) {
          log.info("VM {} runs as pid {}", vmid, process.get().pid());
          findings.found(vmid, "it runs");
          endMoves(vmid);
          endings.expect(vmid, process.get());
        } else {
          cleanup.afterExit(vmid);
          findings.found(vmid, "it does not run");
        }
        removeSourceTokens(vmid);
      } catch (Refused busy) {
        log.warn("{}", busy.getMessage());
      }
      store
          .read(vmid)
          .filter(config -> !begun.find(vmid, config))
          .flatMap(config -> config.get("lock"))
          .ifPresent(lock -> findings.found(vmid, afterwards(vmid, lock)));
      migrations.unlockLeftOver(vmid);
      backups.endLeftOver(vmid);
    }
    migrations.lookAfter(
        () -> {
          makings.look();
          begun.look();
          releaseStorages();
        });
    backups.letGo();
    replicas.restart();
  }

  private void removeSourceTokens(VmId vmid) {
    try {
      Optional<VmConfig> config = store.read(vmid);
      if (config.isPresent() && store.catalogs().read(vmid).isPresent()) {
        SourceTokens.removeLeftOver(
            storages, settings.node(), GuestDisks.owned(vmid, config.get()));
      }
    } catch (IOException | InvalidInput later) {
      log.warn("VM {}: replication tokens stay until the next sync: {}", vmid, later.getMessage());
    }
  }

  private void sweep() {
    try {
      storages.sweep();
    } catch (IOException later) {
      log.warn("uploads that broke off stay until the next one: {}", later.getMessage());
    }
  }

  private void releaseStorages() {
    try {
      if (makings.cluster().quorate()) {
        storages.release();
      }
    } catch (IOException later) {
      log.warn("storages that were removed stay mounted: {}", later.getMessage());
    }
  }

  /** What becomes of a guest that an operation has locked. */
  private static String afterwards(VmId vmid, String lock) {
    return switch (lock) {
      case ConfigLock.MIGRATE -> "its migration is over, and it is unlocked";
      case ConfigLock.BACKUP -> "its backup is given up, and it is unlocked";
      case "suspended" -> "it sleeps; 'qm resume " + vmid + "' wakes it";
      default ->
          "it is still locked ("
              + lock
              + "): see what there is of it with 'qm config "
              + vmid
              + "', then 'qm unlock "
              + vmid
              + "'";
    };
  }

  private void endMoves(VmId vmid) throws InterruptedException {
    try {
      processes.blocks(vmid).endStill();
      if (PointInTimeView.isPresent(processes.blocks(vmid))) {
        guestFreeze.recoverUnmarked(vmid, store.require(vmid));
      }
      diskMoveFactory.endLeftOver(vmid, what -> findings.found(vmid, what));
      if (store.require(vmid).get("lock").isEmpty()) { // else it is a backup that has them open
        Replication.endLeftOver(processes, vmid);
      }
      diskSnapshots.endLeftOver(vmid);
    } catch (IOException | InvalidInput silent) {
      log.warn("VM {}: a disk may still be on its way: {}", vmid, silent.getMessage());
      findings.found(vmid, "a disk may still be on its way: " + silent.getMessage());
    }
  }
}
