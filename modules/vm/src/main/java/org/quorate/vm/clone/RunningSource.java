package org.quorate.vm.clone;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.PointInTimeView;
import org.quorate.blocks.StorageDaemon;
import org.quorate.blocks.view.PointInTimeDisks;
import org.quorate.blocks.view.PointInTimeDisks.Disk;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.volume.VmDiskViews;

/**
 * Copies all disks of a running VM as of one point in time. A restarted daemon ends the copy and
 * removes the view when it reattaches to the VM, and then rolls the clone back like any other.
 */
public record RunningSource(
    GuestSettings settings,
    Storages storages,
    QemuProcesses processes,
    GuestFreeze guestFreeze,
    VmDiskViews views) {
  /** The guest is paused while its EFI variables and TPM state, a few MiB, are copied. */
  private static final Duration STATE_COPY_TIMEOUT = Duration.ofSeconds(30);

  /** Allocates and records the empty copy of a disk. */
  @FunctionalInterface
  interface Targets {
    Volume allocate(Drive drive, Volume source, DiskSize size)
        throws IOException, InterruptedException;
  }

  /**
   * Copies the drives. The copies are valid only if this returns. Call with the guest's lock held.
   *
   * @param drives disks with volumes
   */
  void copy(
      VmId vmid,
      VmConfig config,
      List<Drive> drives,
      Targets targets,
      DiskCopy copies,
      Progress progress)
      throws IOException, InterruptedException {
    Map<String, Disk> disks = new TreeMap<>();
    for (Drive drive : drives) {
      disks.put(drive.key(), new Disk(drive.key(), volume(drive), drive.bus().isVisibleToGuest()));
    }
    new OpenVolumes(storages, processes).requireConfigured(vmid, config, disks::containsKey);
    List<Disk> seen = disks.values().stream().filter(Disk::seen).toList();
    List<Disk> states = disks.values().stream().filter(disk -> !disk.seen()).toList();
    BlockLayer blocks = processes.blocks(vmid);
    PointInTimeView.release(blocks); // one that an earlier copy could not remove
    Path directory = StorageDaemon.newDirectory(settings.run());
    try (PointInTimeDisks view = views.create(vmid, seen, false)) {
      view.prepareLocally();
      guestFreeze.during(vmid, config, progress, () -> view.take(() -> save(states, directory)));
      progress.line("VM " + vmid + " keeps running; the clone gets its disks as they are now");
      try {
        for (Drive drive : drives) {
          String key = drive.key();
          Disk disk = requireNonNull(disks.get(key));
          if (disk.seen()) {
            String node = view.shown(disk);
            Volume made = targets.allocate(drive, disk.volume(), new DiskSize(blocks.size(node)));
            copies.fill(key, blocks, node, made, progress);
          } else {
            Path saved = directory.resolve(key);
            Volume made = targets.allocate(drive, disk.volume(), new DiskSize(Files.size(saved)));
            copies.fill(key, List.of("-f", "raw", saved.toString()), made, progress);
          }
        }
      } catch (IOException failed) {
        throw processes.find(vmid).isPresent()
            ? view.explain(failed)
            : new IOException("VM " + vmid + " stopped during the copy: clone it again", failed);
      }
      view.confirm();
    } finally {
      StorageDaemon.end(directory);
    }
  }

  private Volume volume(Drive drive) throws IOException {
    VolumeId id = drive.volume().orElseThrow();
    new VolumeChains(storages).require(VolumeChains.Operation.CLONE_RUNNING, id);
    return storages
        .find(id)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "drive.volume-absent",
                    "{key}: volume '{volume}' does not exist on this node",
                    drive.key(),
                    id)));
  }

  /** Copies the EFI variables and the TPM state, which are no drives and so have no view. */
  private void save(List<Disk> states, Path directory) throws IOException, InterruptedException {
    for (Disk disk : states) {
      List<String> argv = new ArrayList<>(List.of("qemu-img", "convert", "-U", "-O", "raw"));
      argv.addAll(storages.image(disk.volume().id()).arguments());
      argv.add(directory.resolve(disk.key()).toString());
      Program.Result result = Program.of(argv).endWithDaemon().run(STATE_COPY_TIMEOUT);
      if (result.exitCode() != 0) {
        throw new IOException("cannot copy " + disk.key() + ": " + result.errors());
      }
    }
  }
}
