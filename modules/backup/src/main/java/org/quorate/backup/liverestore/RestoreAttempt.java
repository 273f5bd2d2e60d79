package org.quorate.backup.liverestore;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.quorate.backup.vm.DatastoreBackup;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.StorageDaemon;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.DetachedVolumeRemoval;
import org.quorate.linux.process.OperationGuard;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.OpenVolumes;

/**
 * Takes a live restore from its recorded state to its end, one disk and stage at a time.
 *
 * @param wanted whether another thread is to take the restore over
 * @param advanced is told of each bit of progress
 */
record RestoreAttempt(
    RestoreNode node,
    VmId vmid,
    String id,
    boolean skipDamaged,
    BooleanSupplier wanted,
    Runnable advanced,
    Progress progress) {
  /** Lets the operation that the restore has yielded to take the VM's lock. */
  private static final Duration YIELD = Duration.ofMillis(200);

  private interface Step {
    void run(RestoreDisks disks) throws IOException, InterruptedException;
  }

  /**
   * Returns whether this attempt has finished the restore; otherwise something else took it over.
   */
  boolean run() throws IOException, InterruptedException {
    while (!wanted.getAsBoolean()) {
      UnfinishedRestore restore =
          node.restoreOf(vmid).filter(one -> one.id().equals(id)).orElse(null);
      if (restore == null) {
        return false;
      }
      try {
        if (advance(restore)) {
          return true;
        }
      } catch (RestoreDisks.Superseded meanwhile) {
        Thread.sleep(YIELD);
      }
    }
    return false;
  }

  private boolean advance(UnfinishedRestore restore) throws IOException, InterruptedException {
    if (!restore.isCopied()) {
      DatastoreBackup backup = node.sources().open(restore);
      node.sources().serve(vmid, id, backup.stored());
      VolumeFill.Part part = VolumeFill.Part.next(restore, backup);
      execute(restore, disks -> new VolumeFill(node.storages(), disks, backup, this).run(part));
    } else if (!restore.overlays().isEmpty()) {
      serveIfRead(restore);
      execute(
          restore, disks -> new OverlayMerge(node, disks, this).run(restore.overlays().firstKey()));
    } else {
      execute(restore, disks -> disks.runLocked(() -> finish(restore)));
      return true;
    }
    return false;
  }

  /** A QEMU that started before the volumes were filled reads the backup until its switch. */
  void serveIfRead(UnfinishedRestore restore) throws IOException {
    if (node.sources().mayBeRead(vmid) && node.vms().processes().find(vmid).isPresent()) {
      node.sources().serve(vmid, id, node.sources().open(restore).stored());
    }
  }

  private void execute(UnfinishedRestore expected, Step step)
      throws IOException, InterruptedException {
    RestoreDisks disks;
    try (GuestLocks.Held held = node.vms().locker().lockToContinue(vmid)) {
      disks =
          new RestoreDisks(node, vmid, id, node.vms().processes().findUnlessEnded(vmid), wanted);
      disks.requireOwned();
      if (disks.isRunning() && Files.exists(OverlayMerge.mark(node, vmid))) {
        new OverlayMerge(node, disks, this).settle();
      }
      if (!disks.restore().equals(expected) || !node.journal().list(StorageDaemon.KIND).isEmpty()) {
        throw new RestoreDisks.Superseded();
      }
      UnfinishedRestore.requireConsistent(node.store().require(vmid).values());
      if (!disks.isRunning()) {
        try (disks) {
          step.run(disks);
        }
        return;
      }
      BlockLayer blocks = disks.blocks();
      blocks.unlessPaused(blocks::endPause);
    }
    try {
      step.run(disks);
    } catch (IOException failed) {
      if (!OperationGuard.isRevoked() && disks.hasExited()) {
        throw new RestoreDisks.Superseded();
      }
      throw failed;
    }
  }

  /**
   * The volumes are freed while the configuration names them, so no new disk can have their names.
   */
  private void finish(UnfinishedRestore restore) throws IOException, InterruptedException {
    VmConfig config = node.store().require(vmid);
    node.store().write(vmid, config); // fails without quorum
    node.sources().close(vmid, id);
    Optional<String> lost = lostDisk(config);
    if (lost.isPresent()) {
      node.store().write(vmid, config.without(UnfinishedRestore.OPTION));
      throw new IOException(
          "the former disks of VM %s are kept as unused: %s".formatted(vmid, lost.get()));
    }
    for (Map.Entry<String, String> option : config.values().entrySet()) {
      Optional<VolumeId> volume =
          Optional.of(option.getValue())
              .filter(_ -> option.getKey().startsWith("unused"))
              .flatMap(ConfiguredDisks::volumeOf)
              .filter(restore.obsolete()::contains);
      VmConfig rest = config.without(option.getKey());
      if (volume.isPresent()
          && !ConfiguredDisks.named(rest).contains(volume.get())
          && free(volume.get())) {
        config = rest;
      }
    }
    node.store().write(vmid, config.without(UnfinishedRestore.OPTION));
  }

  /** Why the new disks cannot replace the former ones: writes to a deleted file succeed. */
  private Optional<String> lostDisk(VmConfig config) throws IOException, InterruptedException {
    for (Drive drive : Drive.in(config.values())) {
      Optional<VolumeId> disk = drive.volume().filter(one -> one.owner().equals(Optional.of(vmid)));
      if (!drive.cdrom() && disk.isPresent() && node.storages().find(disk.get()).isEmpty()) {
        return Optional.of("'" + disk.get() + "' was removed during the restore");
      }
    }
    try {
      new OpenVolumes(node.storages(), node.vms().processes()).requireConfigured(vmid, config);
      return Optional.empty();
    } catch (Refused replaced) {
      return Optional.of(ErrorText.describe(replaced));
    }
  }

  private boolean free(VolumeId volume) throws IOException {
    try {
      node.vms().context().strandedDisks().release(vmid, List.of(volume));
      var atOnce =
          DetachedVolumeRemoval.free(
              node.storages(), volume, () -> node.storages().freeReplaced(volume, vmid));
    } catch (IOException | InvalidInput failed) {
      progress.warn(
          "'"
              + volume
              + "' could not be freed and is kept as unused: "
              + ErrorText.describe(failed));
      return false;
    }
    progress.line("freed '" + volume + "'");
    return true;
  }
}
