package org.quorate.backup.container;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.container.stored.TreeBackup;
import org.quorate.backup.job.BackupRunner;
import org.quorate.backup.vm.chunks.DatastoreWorkers;
import org.quorate.blocks.DurableWrites;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.MountPoint;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.lifecycle.ContainerProcesses;
import org.quorate.container.rootfs.NestedSubvolumes;
import org.quorate.container.rootfs.RootCopy;
import org.quorate.container.snapshot.SnapshotSections;
import org.quorate.container.snapshot.SnapshotVolumes;
import org.quorate.container.volume.Access;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.container.volume.MountedTree;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StallGuard;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.linux.process.OperationGuard;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.ByteSize;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.BackupName;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.Content;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;

/**
 * Creates backup archives of containers. A stopped one is read directly; a running one from a
 * snapshot, or from a copy whose second pass is made while it is frozen.
 */
public record ContainerBackups(
    ContainerStore store,
    Storages storages,
    GuestLocker locker,
    Journal journal,
    ContainerProcesses processes,
    ContainerMounts mounts,
    SnapshotVolumes snapshots,
    BackupCleanup cleanup)
    implements BackupRunner.Archiver {
  @Override
  public boolean copiesFiles() {
    return true;
  }

  /**
   * Backs up a container's configuration and a point-in-time copy of its files. The archive gets
   * its name only after it has been read back and verified.
   *
   * @param now on this node's clock; names the backup
   */
  @Override
  public VolumeId take(VmId vmid, BackupOptions options, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    locker.holds().requireNotHeld(vmid);
    try (OperationGuard guard = locker.holds().guard(vmid)) { // most of it runs without the lock
      return options.dumpDirectory().isEmpty()
              && storages.datastores().isDatastore(options.storage())
          ? deduplicate(vmid, options, now, progress)
          : archive(vmid, options, now, progress);
    }
  }

  private VolumeId archive(VmId vmid, BackupOptions options, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    DirectoryFiles files = options.target(storages);
    try (PartialFile file = files.receive(Content.BACKUP, freeName(files, options, vmid, now))) {
      progress.line("creating archive '" + files.label(file.id()) + "'");
      BackupOwner owner =
          saveLocked(
              vmid,
              options,
              () -> storages.backupOwners().next(files, file.id()),
              (saved, rules, _) ->
                  new ArchiveWriter(saved, rules, options, now.toEpochSecond(ZoneOffset.UTC), file),
              progress);
      if (ContainerArchive.verify(file.path(), progress) != BackupArchive.Verification.VERIFIED) {
        throw new IOException(
            "the archive differs from what was written: check the storage of '"
                + files.label(file.id())
                + "'");
      }
      RestoreCheck.beforeCommit(() -> ContainerBackup.requireRestorable(file.path()));
      VolumeId id = files.publish(file, owner);
      if (!id.equals(file.id())) {
        progress.line("its name was taken meanwhile: the archive is '" + files.label(id) + "'");
      }
      // Older backups may be pruned next, so the new name has to be durable too.
      Path archive = files.path(id);
      try (DurableWrites named = DurableWrites.toNew(archive.toString())) {
        named.confirm();
      }
      progress.line("archive file size: " + ByteSize.text(Files.size(archive)));
      return id;
    }
  }

  private VolumeId deduplicate(
      VmId vmid, BackupOptions options, LocalDateTime now, Progress progress)
      throws IOException, InterruptedException {
    BackupId name =
        new BackupId(
            BackupId.CONTAINER,
            vmid.toString(),
            now.withNano(0).atZone(ZoneId.systemDefault()).toInstant());
    try (DatastoreWorkers workers = new DatastoreWorkers(options.storage())) {
      StallGuard guard = workers.guard();
      Datastore datastore =
          guard.call(() -> storages.datastores().openForWriting(options.storage()));
      BackupWriter writer = guard.call(() -> workers.begin(datastore));
      progress.line("creating backup '" + VolumeId.of(options.storage(), name) + "'");
      TreeBackup tree =
          new TreeBackup(
              datastore,
              writer,
              guard,
              name,
              storages.datastores().tracking(options.storage(), name),
              progress);
      BackupOwner owner =
          saveLocked(
              vmid,
              options,
              () ->
                  guard.call(() ->
                      storages
                          .backupOwners()
                          .next(
                              storages.stored(options.storage()),
                              VolumeId.of(options.storage(), name))),
              (saved, rules, next) -> {
                tree.follow(next.earlierNames());
                guard.run(() -> writer.addBlob(ContainerBackup.Stored.CONFIG, saved.bytes()));
                if (rules.isPresent()) {
                  guard.run(
                      () -> writer.addBlob(ContainerBackup.Stored.FIREWALL, rules.get().bytes()));
                }
                return new ChunkOutput(saved, options, tree, Instant.now());
              },
              progress);
      owner.attributes().forEach(writer::attribute);
      VolumeId volume =
          VolumeId.of(options.storage(), tree.commit(ContainerBackup::requireRestorable));
      return volume;
    }
  }

  private interface Opener {
    ContainerOutput open(
        ContainerConfig saved, Optional<FileText> firewallRules, BackupOwners.Next next)
        throws IOException;
  }

  private interface Series {
    BackupOwners.Next next() throws IOException;
  }

  private BackupOwner saveLocked(
      VmId vmid, BackupOptions options, Series series, Opener output, Progress progress)
      throws IOException, InterruptedException {
    Locked locked = lock(vmid);
    try (RunningOperation running = locked.running()) {
      try {
        options.resetTracking(storages, vmid, progress);
        ContainerConfig saved = saved(vmid, locked.config(), progress);
        BackupOwners.Next next = series.next();
        save(vmid, output.open(saved, store.rules(vmid).read(), next), running, progress);
        return next.owner();
      } finally {
        end(running, progress);
      }
    }
  }

  private static String freeName(
      DirectoryFiles files, BackupOptions options, VmId vmid, LocalDateTime now)
      throws IOException {
    return BackupName.free(GuestType.CONTAINER.apiName(), vmid, now, files.list(Content.BACKUP))
        + ArchiveWriter.suffix(options);
  }

  private record Locked(ContainerConfig config, RunningOperation running) {}

  private Locked lock(VmId vmid) throws IOException, InterruptedException {
    journal.recoverFirst(BackupCleanup.KIND, vmid.toString(), cleanup::recoverForNextBackup);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      ContainerConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, false);
      RunningOperation running = journal.begin(BackupCleanup.KIND.of(vmid.toString()));
      boolean locked = false;
      try {
        store.write(vmid, config.with("lock", ConfigLock.BACKUP));
        locked = true;
        return new Locked(config, running);
      } finally {
        if (!locked) { // the write may have taken effect, so the record stays
          running.close();
        }
      }
    }
  }

  /** What is left over is the recovery's, and does not make the archive useless. */
  private void end(RunningOperation running, Progress progress) {
    try {
      if (Uninterruptible.get(() -> cleanup.cleanUp(running.operation()))) {
        running.finish();
      } else {
        progress.warn("the container stays locked until this node has quorum");
      }
    } catch (IOException | Refused | InvalidInput later) {
      progress.warn(
          "cannot clean up after the backup, which is tried again: " + ErrorText.describe(later));
    }
  }

  /** The current state alone, with the size that a restore needs for each volume. */
  private ContainerConfig saved(VmId vmid, ContainerConfig config, Progress progress)
      throws IOException {
    if (config.rootfs().flatMap(MountPoint::volume).isEmpty()) {
      throw new Refused(
          Message.of(
              "ct.backup.rootfs",
              "cannot back up CT {vmid}: its rootfs is not a storage volume. Back up that path on the host",
              vmid));
    }
    ContainerConfig saved = SnapshotSections.plain(config);
    for (MountPoint mount : config.mountPoints()) {
      String what = " mount point " + mount.key() + " ('" + mount.path() + "')";
      Optional<Message> reason = ContainerArchive.exclusion(mount);
      if (reason.isPresent()) {
        String excluding = "excluding" + what + ": " + reason.get();
        if (mount.hostPath().isPresent() || mount.hasBackupChoice()) {
          progress.line(excluding);
        } else {
          progress.warn(excluding + ". Set backup=1, or backup=0 to confirm that");
        }
        continue;
      }
      Volume volume =
          storages
              .find(VolumeId.parse(mount.source()))
              .orElseThrow(() ->
                  new Refused(
                      Message.of(
                          "ct.backup.source-missing",
                          "{key}: '{source}' does not exist",
                          mount.key(),
                          mount.source())));
      new VolumeChains(storages).require(VolumeChains.Operation.BACK_UP, volume.id());
      progress.line("including" + what);
      if (!mount.size().equals(Optional.of(volume.size()))) {
        saved = saved.with(mount.withSize(volume.size()));
      }
    }
    return saved;
  }

  private void save(VmId vmid, ContainerOutput archive, RunningOperation running, Progress progress)
      throws IOException, InterruptedException {
    SortedMap<String, VolumeId> volumes = new TreeMap<>();
    archive.included().forEach(mount -> volumes.put(mount.key(), mount.volume().orElseThrow()));
    if (!processes.isRunning(vmid)) {
      progress.line("backup mode: stop");
      Optional<BackupOptions.Restart> restart = archive.options().restart();
      Access access = Access.READ;
      if (restart.isPresent() && snapshotForRestart(vmid, archive, volumes, progress)) {
        restart.get().start(() -> {});
        access = Access.snapshot(SnapshotSections.BACKUP);
      }
      pack(vmid, archive, access, progress);
      return;
    }
    if (!archive.options().files().suspend()) {
      Optional<String> obstacle = snapshots.obstacle(volumes);
      if (obstacle.isEmpty()) {
        obstacle = missedBySnapshot(archive);
      }
      if (obstacle.isEmpty()) {
        progress.line("backup mode: snapshot");
        archive.options().pointInTime().take(() -> snapshot(vmid, volumes));
        Optional<String> meanwhile = missedBySnapshot(archive);
        if (meanwhile.isPresent()) {
          throw new IOException(meanwhile.get() + ", which was filled meanwhile: try again");
        }
        pack(vmid, archive, Access.snapshot(SnapshotSections.BACKUP), progress);
        return;
      }
      progress.line("mode snapshot is not possible: " + obstacle.get());
    }
    progress.line("backup mode: suspend");
    switch (archive) {
      case ArchiveWriter tar -> tar.write(copy(vmid, tar, running, progress), List.of(), progress);
      case ChunkOutput chunks -> storeInPasses(vmid, chunks, progress);
    }
  }

  /** The datastore takes the place of the temporary copy. */
  private void storeInPasses(VmId vmid, ChunkOutput output, Progress progress)
      throws IOException, InterruptedException {
    try (StandIns standIns = standIns(vmid, output);
        MountedTree tree = mount(vmid, standIns, Access.LIVE, progress)) {
      Uninterruptible.Action goOn = () -> requireRunning(vmid);
      ContainerOutput.FrozenPass last =
          output.approximate(tree.root(), () -> mounts.flush(vmid), goOn, progress);
      output.options().pointInTime().take(() -> complete(vmid, last, goOn, progress));
    }
  }

  /** Returns false if the container has to stay stopped. */
  private boolean snapshotForRestart(
      VmId vmid, ContainerOutput archive, SortedMap<String, VolumeId> volumes, Progress progress)
      throws IOException, InterruptedException {
    Optional<String> pending =
        volumes.keySet().stream().filter(store.require(vmid).pending()::concerns).findFirst();
    Optional<String> obstacle =
        snapshots
            .obstacle(volumes)
            .or(() -> pending.map(key -> "its start applies a pending change of " + key));
    if (obstacle.isEmpty()) {
      obstacle = missedBySnapshot(archive);
    }
    if (obstacle.isEmpty()) {
      try {
        snapshot(vmid, volumes);
      } catch (IOException failed) {
        obstacle = Optional.of("its snapshot failed: " + ErrorText.describe(failed));
      }
    }
    obstacle.ifPresent(
        why -> progress.line("CT " + vmid + " stays stopped during the backup: " + why));
    return obstacle.isEmpty();
  }

  private void pack(VmId vmid, ContainerOutput archive, Access access, Progress progress)
      throws IOException, InterruptedException {
    try (StandIns standIns = standIns(vmid, archive);
        MountedTree tree = mount(vmid, standIns, access, progress)) {
      List<String> below =
          archive.included().stream()
              .filter(mount -> !mount.isRoot())
              .map(MountPoint::path)
              .toList();
      archive.write(tree.root(), below, progress);
    }
  }

  /** What the backup would lack if it were read from a snapshot. An image's snapshot is whole. */
  private Optional<String> missedBySnapshot(ContainerOutput archive)
      throws IOException, InterruptedException {
    for (MountPoint mount : archive.included()) {
      VolumeId id = mount.volume().orElseThrow();
      if (id.isSubvolume() && !storages.definition(id.storage()).has(StorageTrait.DATASETS)) {
        Optional<String> path =
            NestedSubvolumes.withFiles(
                storages.path(id), mount.isRoot() ? "" : mount.path(), archive.excludes());
        if (path.isPresent()) {
          return Optional.of(
              "a snapshot lacks the nested btrfs subvolume '" + Quoted.of(path.get()) + "'");
        }
      }
    }
    return Optional.empty();
  }

  private StandIns standIns(VmId vmid, ContainerOutput archive) {
    return new StandIns(processes.paths().runFile(vmid, "stand-ins"), archive.config());
  }

  private MountedTree mount(VmId vmid, StandIns standIns, Access access, Progress progress)
      throws IOException, InterruptedException {
    return mounts.mount(
        vmid, BackupCleanup.USE, standIns.config().idMap(), standIns.create(), access, progress);
  }

  /** The snapshot's section tells any node what to delete, also after a failover. */
  private void snapshot(VmId vmid, SortedMap<String, VolumeId> volumes)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lockToContinue(vmid)) {
      ContainerConfig config = cleanup.withoutSnapshot(vmid, store.require(vmid));
      ContainerConfig begun =
          SnapshotSections.prepared(config, SnapshotSections.BACKUP, "vzdump backup snapshot");
      for (String key : config.mountedVolumes().keySet()) {
        if (!volumes.containsKey(key)) {
          begun = begun.withoutSnapshotOption(SnapshotSections.BACKUP, key);
        }
      }
      store.write(vmid, begun);
      for (VolumeId volume : volumes.values()) {
        snapshots.delete(volume, SnapshotSections.BACKUP); // left by 'pct delsnapshot --force'
      }
      snapshots.takeAll(vmid, volumes.values(), SnapshotSections.BACKUP);
    }
  }

  /** Returns the root of the copy. */
  private Path copy(VmId vmid, ArchiveWriter archive, RunningOperation running, Progress progress)
      throws IOException, InterruptedException {
    TemporaryCopy temporary =
        TemporaryCopy.choose(
            vmid,
            archive.options().files().temporaryDirectory(),
            archive.file().path().resolveSibling(""),
            progress);
    running.update(record -> record.withAllocated(List.of(temporary.directory())));
    Path root = temporary.create();
    List<String> excludes = archive.excludes();
    archive
        .included()
        .forEach(mount -> excludes.add((mount.isRoot() ? "" : mount.path()) + "/lost+found"));
    try (StandIns standIns = standIns(vmid, archive);
        MountedTree tree = mount(vmid, standIns, Access.LIVE, progress)) {
      RootCopy copy = new RootCopy(tree.root(), root, archive.config().idMap(), excludes, progress);
      // A stop has to wait until rsync has left the volumes.
      Uninterruptible.Action goOn =
          () -> {
            requireRunning(vmid);
            temporary.requireRoom(0);
          };
      temporary.requireRoom(copy.survey(goOn));
      progress.line("copying the running container to '" + temporary.directory() + "'");
      mounts.flush(vmid);
      copy.approximate(archive.options().bytesPerSecond(), goOn);
      archive.options().pointInTime().take(() -> complete(vmid, copy::complete, goOn, progress));
    }
    return root;
  }

  private void requireRunning(VmId vmid) throws IOException {
    if (!processes.isRunning(vmid)) {
      throw new IOException("CT " + vmid + " was stopped while it was being copied: try again");
    }
  }

  private void complete(
      VmId vmid, ContainerOutput.FrozenPass last, Uninterruptible.Action goOn, Progress progress)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    Uninterruptible.Action whileFrozen =
        () -> {
          goOn.run();
          snapshots.freeze().requireFrozen(vmid);
        };
    snapshots.freeze().whileProcessesFrozen(vmid, () -> last.run(whileFrozen));
    progress.line(
        "the container was frozen for "
            + Duration.ofNanos(System.nanoTime() - start).toMillis()
            + " ms");
  }
}
