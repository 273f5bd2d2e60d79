package org.quorate.backup.vm;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.vm.chunks.ChunkedBackup;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.blocks.CompressedCopy;
import org.quorate.blocks.DurableWrites;
import org.quorate.blocks.PointInTimeView;
import org.quorate.blocks.StreamedCopy;
import org.quorate.blocks.view.FleecingFiles;
import org.quorate.blocks.view.PointInTimeDisks;
import org.quorate.blocks.view.PointInTimeDisks.Disk;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.ByteSize;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.journal.TrackedOperation;
import org.quorate.storage.BackupName;
import org.quorate.storage.Content;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.process.QemuProcess;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.volume.PendingDisks;
import org.quorate.vm.volume.VmDiskViews;

/** Backs up VMs to archives or datastores, also while they run. */
public final class Backups {

  /** QEMU closes its sockets shortly before it exits. */
  private static final Duration EXIT_WAIT = Duration.ofSeconds(1);

  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final GuestFreeze guestFreeze;
  private final Journal journal;
  private final ActiveVolumes activeVolumes;
  private final VmDiskViews views;

  /** The guests that this daemon is backing up; an entry is added under the guest's lock. */
  private final Map<VmId, Running> running = new ConcurrentHashMap<>();

  public Backups(VmDiskViews views, GuestLocker locker, GuestFreeze guestFreeze, Journal journal) {
    this.views = views;
    this.store = views.store();
    this.storages = views.storages();
    this.locker = locker;
    this.processes = views.processes();
    this.guestFreeze = guestFreeze;
    this.journal = journal;
    this.activeVolumes = views.activeVolumes();
  }

  /**
   * Backs up a guest's configuration and a point-in-time copy of its disks.
   *
   * @param now on this node's clock; names the backup
   */
  public VolumeId take(VmId vmid, BackupOptions request, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    locker.holds().requireNotHeld(vmid);
    try (OperationGuard guard = locker.holds().guard(vmid)) { // most of it runs without the lock
      return request.dumpDirectory().isEmpty()
              && storages.datastores().isDatastore(request.storage())
          ? toDatastore(vmid, request, now, progress)
          : archive(vmid, request, now, progress);
    }
  }

  private VolumeId toDatastore(
      VmId vmid, BackupOptions request, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    Instant time = now.atZone(ZoneId.systemDefault()).toInstant();
    try (ChunkedBackup chunks = new ChunkedBackup(storages, vmid, time, request, progress)) {
      Running backup = lock(vmid);
      try {
        request.resetTracking(storages, vmid, progress);
        chunks.begin();
        String generation = LocalDisks.of(backup.config.text(), storage -> false).generation();
        Target target =
            new Target(
                new DatastoreOutput(
                    chunks, saved(vmid, backup.config), generation, store.rules(vmid)),
                views.fleecing().preferring(request.files().temporaryDirectory(), progress));
        save(vmid, backup.config, request, target, progress);
      } finally {
        backup.end();
      }
      return chunks.commit(DatastoreBackup::requireComplete);
    }
  }

  private VolumeId archive(VmId vmid, BackupOptions request, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    DirectoryFiles files = request.target(storages);
    Running backup = lock(vmid);
    VmConfig config = backup.config;
    try {
      request.resetTracking(storages, vmid, progress);
      String name = freeName(files, request, vmid, now);
      try (PartialFile archive = files.receive(Content.BACKUP, name);
          FileChannel channel =
              FileChannel.open(archive.path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        progress.line("creating archive '" + files.label(archive.id()) + "'");
        BackupOutput output = output(vmid, archive, channel, request, now, progress);
        save(
            vmid,
            config,
            request,
            new Target(output, new FleecingBesideArchive(files, name, archive.path())),
            progress);
        output.finish();
        VmBackup.requireComplete(archive.path());
        VolumeId id =
            files.publish(archive, storages.backupOwners().next(files, archive.id()).owner());
        if (!id.equals(archive.id())) {
          progress.line("its name was taken meanwhile: the archive is '" + files.label(id) + "'");
        }
        // Older backups may be pruned next, so the new name has to be durable too.
        try (DurableWrites named = DurableWrites.toNew(files.path(id).toString())) {
          named.confirm();
        }
        progress.line("archive file size: " + ByteSize.text(channel.size()));
        return id;
      }
    } finally {
      backup.end();
    }
  }

  private static String freeName(
      DirectoryFiles files, BackupOptions request, VmId vmid, LocalDateTime now)
      throws IOException {
    String suffix =
        switch (request.format()) {
          case TAR -> ".tar";
          case VMA -> ".vma" + request.files().compressorSuffix();
        };
    return BackupName.free(GuestType.VM.apiName(), vmid, now, files.list(Content.BACKUP)) + suffix;
  }

  private BackupOutput output(
      VmId vmid,
      PartialFile archive,
      FileChannel channel,
      BackupOptions request,
      LocalDateTime now,
      Progress progress) {
    return switch (request.format()) {
      case TAR ->
          new TarOutput(
              archive.path(),
              channel,
              now.toEpochSecond(ZoneOffset.UTC),
              store.rules(vmid),
              request,
              progress);
      case VMA ->
          new VmaOutput(
              archive,
              now.atZone(ZoneId.systemDefault()).toEpochSecond(),
              store.rules(vmid),
              request,
              progress);
    };
  }

  private record Target(BackupOutput output, FleecingFiles fleecing) {}

  /** A backup of this daemon that has locked its guest. */
  private final class Running {
    private final VmId vmid;
    private final VmConfig config;
    private final TrackedOperation tracked;

    Running(VmId vmid, VmConfig config) {
      this.vmid = vmid;
      this.config = config;
      this.tracked = journal.track(VmOperationKinds.BACKUP.of(vmid.toString()));
      running.put(vmid, this);
    }

    /** Unlocks the guest. */
    void end() throws IOException {
      try (tracked) {
        Uninterruptible.run(() -> {
          try (GuestLocks.Held held = locker.lockToContinue(vmid)) {
            unlock(vmid);
          }
        });
      } finally {
        running.remove(vmid, this);
      }
    }
  }

  private Running lock(VmId vmid) throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      store.write(vmid, config.with("lock", ConfigLock.BACKUP));
      return new Running(vmid, config);
    }
  }

  /** Call with the guest's lock held. */
  private void unlock(VmId vmid) throws IOException, InterruptedException {
    activeVolumes.release(vmid);
    VmConfig config = store.require(vmid);
    if (ConfigLock.isBackingUp(config)) {
      store.write(vmid, config.without("lock"));
    }
  }

  /**
   * Snapshots are omitted: they are stored inside the disks, and only the current state is backed
   * up.
   */
  private static VmConfig saved(VmId vmid, VmConfig config) {
    SortedMap<String, String> values = new TreeMap<>(config.values());
    values.putAll(PendingDisks.of(vmid, config));
    values.remove("parent");
    return VmConfig.empty().withValues(values).withDescription(config.description());
  }

  private List<Disk> disks(VmId vmid, VmConfig config, Progress progress) throws IOException {
    List<Disk> disks = new ArrayList<>();
    for (Drive drive : Drive.in(saved(vmid, config).values())) {
      if (drive.cdrom() || drive.isSeed()) {
        continue;
      }
      if (drive.volume().isEmpty() || !drive.properties().flag("backup", true)) {
        progress.line("exclude disk '" + drive.key() + "' (" + drive + ")");
        continue;
      }
      VolumeId id = drive.volume().get();
      Volume volume =
          storages
              .find(id)
              .orElseThrow(() ->
                  new Refused(
                      Message.of(
                          "backup.disk-missing",
                          "{key}: '{volume}' does not exist",
                          drive.key(),
                          id)));
      new VolumeChains(storages).require(VolumeChains.Operation.BACK_UP, id);
      progress.line("include disk '" + drive.key() + "' '" + id + "' " + volume.size());
      storages.open(id);
      disks.add(new Disk(drive.key(), volume, drive.bus().isVisibleToGuest()));
    }
    return disks;
  }

  private void save(
      VmId vmid, VmConfig config, BackupOptions request, Target target, Progress progress)
      throws IOException, InterruptedException {
    List<Disk> disks = disks(vmid, config, progress);
    Optional<BackupOptions.Restart> restart = request.restart();
    if (restart.isPresent() && processes.findUnlessEnded(vmid).isEmpty()) {
      Optional<String> obstacle = restartObstacle(config, disks, target);
      if (obstacle.isPresent()) {
        progress.line("VM " + vmid + " stays stopped during the backup: " + obstacle.get());
      } else if (saveRestarted(vmid, config, disks, restart.get(), target)) {
        return;
      } else {
        disks = disks(vmid, config, Progress.SILENT); // a failed start deactivates the volumes
      }
    }
    if (processes.findUnlessEnded(vmid).isPresent()) {
      List<String> keys = disks.stream().map(Disk::key).toList();
      new OpenVolumes(storages, processes).requireConfigured(vmid, config, keys::contains);
      try (PointInTimeDisks view =
          views.attached(vmid, current(config, disks), target.fleecing())) {
        view.reserve();
        prepare(view, current(config, disks), target);
        request
            .pointInTime()
            .take(() -> guestFreeze.during(vmid, config, progress, () -> view.take(() -> {})));
        writeRunning(vmid, config, disks, view, target);
      }
      return;
    }
    try (PointInTimeDisks view = idle(vmid, disks, target)) {
      write(vmid, config, disks, _ -> view, target);
    }
  }

  /** The disks that the guest's processes have open: all but the pending ones. */
  private static List<Disk> current(VmConfig config, List<Disk> disks) {
    return disks.stream().filter(disk -> config.get(disk.key()).isPresent()).toList();
  }

  private PointInTimeDisks idle(VmId vmid, List<Disk> disks, Target target)
      throws IOException, InterruptedException {
    return views.detachedToRead(
        vmid,
        disks,
        (disk, daemon, image) ->
            target.output().trackIdle(disk.key(), disk.volume(), daemon, image));
  }

  private static void prepare(PointInTimeDisks view, List<Disk> disks, Target target)
      throws IOException, InterruptedException {
    for (Disk disk : disks) {
      if (disk.seen()) {
        target.output().trackAttached(disk.key(), disk.volume(), view.blocks(disk));
      }
    }
    view.prepareLocally();
  }

  private static void write(
      VmId vmid,
      VmConfig config,
      List<Disk> disks,
      Function<Disk, PointInTimeDisks> views,
      Target target)
      throws IOException, InterruptedException {
    List<BackupOutput.Source> sources = new ArrayList<>();
    for (Disk disk : disks) {
      PointInTimeDisks view = views.apply(disk);
      sources.add(
          new BackupOutput.Source(disk.key(), disk.volume(), view.blocks(disk), view.shown(disk)));
    }
    target.output().write(saved(vmid, config).text(), sources);
  }

  /**
   * @param view of the {@link #current} disks, already taken
   */
  private void writeRunning(
      VmId vmid, VmConfig config, List<Disk> disks, PointInTimeDisks view, Target target)
      throws IOException, InterruptedException {
    Optional<QemuProcess> qemu = processes.find(vmid);
    List<Disk> pending = new ArrayList<>(disks);
    pending.removeAll(current(config, disks));
    try (PointInTimeDisks detached = idle(vmid, pending, target)) {
      write(vmid, config, disks, disk -> pending.contains(disk) ? detached : view, target);
    } catch (IOException failed) {
      if (qemu.isEmpty() || qemu.get().awaitEnd(EXIT_WAIT)) {
        throw new ExplainedIOException(
            Message.of(
                "backup.qemu-exited",
                "cannot back up VM {vmid}: its QEMU process exited during the backup, after a shutdown, stop or crash. Repeat the backup",
                vmid));
      }
      throw view.explain(failed);
    }
    view.confirm();
  }

  private static Optional<String> restartObstacle(VmConfig config, List<Disk> disks, Target target)
      throws IOException {
    Map<String, Volume> volumes = new HashMap<>();
    for (Disk disk : disks) {
      if (config.pending().concerns(disk.key())) {
        return Optional.of("its start applies a pending change of " + disk.key());
      }
      volumes.put(disk.key(), disk.volume());
    }
    return target.fleecing().bootObstacle(volumes);
  }

  /** Returns false if the guest has not run, and nothing was written to the archive. */
  private boolean saveRestarted(
      VmId vmid, VmConfig config, List<Disk> disks, BackupOptions.Restart restart, Target target)
      throws IOException, InterruptedException {
    try (PointInTimeDisks view = views.attached(vmid, disks, target.fleecing())) {
      view.reserve();
      view.copyFirmware(); // swtpm writes as soon as it starts
      AtomicBoolean taken = new AtomicBoolean();
      boolean started =
          restart.start(() -> {
            prepare(view, disks, target);
            view.take(() -> {});
            taken.set(true);
          });
      if (started) {
        writeRunning(vmid, config, disks, view, target);
      } else if (taken.get()) {
        throw new IOException(
            "the start of VM "
                + vmid
                + " failed, and may have changed its disks: repeat the backup");
      }
      return started;
    }
  }

  /** Recovers {@link VmOperationKinds#BACKUP}: aborts the backup and unlocks the guest. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locker.lock(vmid)) {
      if (isRunning(vmid)) {
        return Outcome.RETRY; // the lock belongs to a backup of this daemon
      }
      if (store.read(vmid).filter(ConfigLock::isBackingUp).isPresent()) {
        if (processes.find(vmid).isPresent()) {
          BlockLayer blocks = processes.blocks(vmid);
          CompressedCopy.release(blocks);
          StreamedCopy.release(blocks);
          new ChunkBitmaps(blocks).release();
          PointInTimeView.release(blocks);
        }
        unlock(vmid);
        progress.line("the interrupted backup is aborted, and the VM is unlocked");
      }
      return Outcome.DONE;
    }
  }

  /** Whether this daemon is backing the guest up, which it does without the guest's lock. */
  public boolean isRunning(VmId vmid) {
    return running.containsKey(vmid);
  }

  /** Why backups leave out the drive; empty if they include it. */
  public static Optional<Message> exclusion(Drive drive) {
    if (drive.cdrom()) {
      return Optional.of(Message.of("backup.volume.cdrom", "CD-ROM drives are not backed up"));
    }
    if (drive.volume().isEmpty()) {
      return Optional.of(Message.of("backup.volume.not-on-storage", "not a storage volume"));
    }
    return drive.properties().flag("backup", true)
        ? Optional.empty()
        : Optional.of(Message.of("backup.volume.excluded", "excluded by backup=0"));
  }
}
