package org.quorate.guest.backup;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.lifecycle.GuestRemoval;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.snapshot.DiskSnapshots;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.ActiveVolumes;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.guest.volume.NewDisks;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.storage.BackupName;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.FileVersion;
import org.quorate.storage.node.Storages;

/** Restores guests from backups. */
public final class Restores {
  /** Options that refer to an operation, a snapshot or saved memory, none of which is saved. */
  private static final Set<String> NOT_RESTORED =
      Set.of("lock", "parent", "vmstate", "runningmachine", "runningcpu");

  private final GuestSettings settings;
  private final VmConfigStore store;
  private final Storages storages;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final Clones clones;
  private final DiskSnapshots diskSnapshots;
  private final ActiveVolumes activeVolumes;
  private final DiskCopy diskCopy;
  private final GuestDisks guestDisks;
  private final NewDisks.Factory newDisksFactory;
  private final long bytesPerSecond;

  public Restores(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      Clones clones,
      DiskSnapshots diskSnapshots,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      GuestDisks guestDisks,
      NewDisks.Factory newDisksFactory) {
    this(
        settings,
        store,
        storages,
        locker,
        processes,
        clones,
        diskSnapshots,
        activeVolumes,
        diskCopy,
        guestDisks,
        newDisksFactory,
        0);
  }

  private Restores(
      GuestSettings settings,
      VmConfigStore store,
      Storages storages,
      GuestLocker locker,
      QemuProcesses processes,
      Clones clones,
      DiskSnapshots diskSnapshots,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy,
      GuestDisks guestDisks,
      NewDisks.Factory newDisksFactory,
      long bytesPerSecond) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.locker = locker;
    this.processes = processes;
    this.clones = clones;
    this.diskSnapshots = diskSnapshots;
    this.activeVolumes = activeVolumes;
    this.diskCopy = diskCopy;
    this.guestDisks = guestDisks;
    this.newDisksFactory = newDisksFactory;

    this.bytesPerSecond = bytesPerSecond;
  }

  /** A copy with a write limit in bytes per second; 0 for no limit. */
  public Restores limited(long atMost) {
    return new Restores(
        settings,
        store,
        storages,
        locker,
        processes,
        clones,
        diskSnapshots,
        activeVolumes,
        diskCopy,
        guestDisks,
        newDisksFactory,
        atMost);
  }

  /**
   * The options of a restore.
   *
   * @param storage for all disks; empty for their original storages
   * @param replace whether to overwrite a guest with that ID, which frees its disks
   * @param renewed whether to generate new MAC addresses and identifiers
   */
  public record Request(Optional<StorageId> storage, boolean replace, boolean renewed) {}

  /** The path of a backup on this node. */
  public Path file(VolumeId backup) throws IOException {
    return storages.path(backup);
  }

  /**
   * The configuration in a backup.
   *
   * @throws InvalidInput when the file is no backup
   */
  public VmConfig config(Path archive) throws IOException {
    return open(archive).config();
  }

  private static VmBackup open(Path archive) throws IOException {
    String name = String.valueOf(archive.getFileName());
    if (BackupName.parse(name)
        .filter(backup -> backup.type().equals(GuestType.CONTAINER.apiName()))
        .isPresent()) {
      throw new InvalidInput("'" + name + "' is a container's backup: use 'pct restore'");
    }
    return VmBackup.of(archive);
  }

  /** Runs the checks of {@link #restore} that do not read the disks. */
  public void check(Path archive, VmId vmid, Request request) throws IOException {
    check(open(archive), vmid, request);
  }

  private void check(VmBackup backup, VmId vmid, Request request) throws IOException {
    var readable = backup.config();
    var valid = backup.disks();
    if (request.storage().isPresent()) {
      storages.requireImages(request.storage().get());
    }
    if (store.everywhere().containsKey(vmid)) {
      if (!request.replace()) {
        throw new Refused(
            "VM " + vmid + " already exists: choose another VMID, or use --force 1 to replace it");
      }
      VmConfig there = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, there, false);
      GuestRemoval.requireUnprotected(vmid, there, "replace");
      guestDisks.requireNoDependents(GuestDisks.owned(vmid, there));
      if (processes.findUnlessEnded(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: shut it down to replace it");
      }
    }
  }

  /**
   * Verifies the archive and creates the guest. An existing guest is changed only after all new
   * disks are durable; if the restore fails before that, it stays as it was.
   */
  public void restore(Path archive, VmId vmid, Request request, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      FileVersion version = FileVersion.of(archive);
      VmBackup backup = open(archive);
      check(backup, vmid, request);
      try {
        restoreLocked(new Source(archive, version, backup), vmid, request, progress);
      } finally {
        activeVolumes.release(vmid);
      }
    }
  }

  /**
   * @param version of the file before it was first read
   */
  private record Source(Path file, FileVersion version, VmBackup backup) {}

  private void restoreLocked(Source source, VmId vmid, Request request, Progress progress)
      throws IOException, InterruptedException {
    Optional<VmConfig> before = store.read(vmid);
    ReplacedGuest old = new ReplacedGuest(diskSnapshots, vmid, before.orElseGet(VmConfig::empty));
    NewDisks allocated = before.isEmpty() ? take(vmid) : newDisksFactory.of(vmid);
    Set<VolumeId> replaced;
    boolean done = false;
    try {
      VmBackup backup = source.backup();
      backup.prepareRestore(progress);
      SequencedMap<String, Volume> disks = new LinkedHashMap<>();
      VmConfig config = restored(backup, vmid, request, old, allocated, disks, progress);
      backup.extract(
          disks, new RestoreTarget(storages, diskCopy, settings.run(), bytesPerSecond), progress);
      replaced = old.replacedBy(disks.keySet(), config);
      if (!FileVersion.of(source.file()).equals(source.version())) {
        throw new IOException(
            "cannot restore VM "
                + vmid
                + ": '"
                + source.file()
                + "' changed during the restore. Try again when nothing writes to it");
      }
      allocated.replace(replaced);
      allocated.name(old.withRemainingDisks(config, replaced));
      done = true;
    } finally {
      if (!done) {
        allocated.undoEvenIfCancelled();
      }
    }
    allocated.keepAndFree(progress);
    old.deleteSnapshots(replaced, progress);
    VmConfig config = store.require(vmid);
    if (config.isTemplate()) {
      clones.makeTemplate(vmid, config, progress);
    }
  }

  private NewDisks take(VmId vmid) throws IOException, InterruptedException {
    try {
      return newDisksFactory.ofNew(vmid, "create", vmid);
    } catch (FileAlreadyExistsException meanwhile) {
      throw new Refused("VM " + vmid + " already exists: choose another VMID");
    }
  }

  /**
   * Allocates the guest's volumes, and returns its configuration.
   *
   * @param disks receives the empty volumes for the archived disks, by option
   */
  private VmConfig restored(
      VmBackup backup,
      VmId vmid,
      Request request,
      ReplacedGuest old,
      NewDisks allocated,
      Map<String, Volume> disks,
      Progress progress)
      throws IOException, InterruptedException {
    VmConfig saved = backup.config();
    saved.problems().forEach(problem -> progress.warn("configuration in the backup: " + problem));
    Map<String, DiskSize> sizes = backup.disks();
    SortedMap<String, String> values = new TreeMap<>(saved.values());
    values.keySet().removeAll(NOT_RESTORED);
    values.keySet().removeIf(key -> key.startsWith("unused"));
    List<VolumeId> doubtful = new ArrayList<>(); // they may be the disks that the backup lacks
    for (Drive drive : Drive.in(values)) {
      DiskSize size = sizes.get(drive.key());
      Optional<VolumeId> was = drive.volume();
      if (drive.isSeed()) {
        StorageId storage = target(drive.key(), was.orElseThrow(), request);
        DiskFormat format = storages.format(storage, DirectoryLayout.format(was.orElseThrow()));
        Volume seed = storages.seed(storage, vmid, format, Drive.SEED_SIZE);
        if (!old.volumes().contains(seed.id())) {
          allocated.add(seed.id());
        }
        values.put(drive.key(), drive.allocated(seed.id(), seed.size()).toString());
      } else if (size != null && was.isPresent()) {
        StorageId storage = target(drive.key(), was.get(), request);
        DiskFormat format = storages.format(storage, DirectoryLayout.format(was.get()));
        Volume made = guestDisks.allocate(storage, vmid, format, size, progress);
        allocated.add(made.id());
        progress.line(drive.key() + ": restoring to '" + made.id() + "', " + made.size());
        disks.put(drive.key(), made);
        values.put(drive.key(), drive.allocated(made.id(), made.size()).toString());
      } else if (!drive.cdrom() && (was.isEmpty() || !old.hasExcluded(drive.key(), was.get()))) {
        values.remove(drive.key());
        was.filter(old.volumes()::contains).ifPresent(doubtful::add);
        progress.warn(drive.key() + " ('" + drive + "') is not in the backup and was skipped");
      }
    }
    Optional<String> generation = saved.get("vmgenid");
    if (request.renewed()) {
      Clones.renew(settings, values);
    }
    // The guest's operating system learns from a new generation ID that it went back in time.
    generation.ifPresent(
        id ->
            values.put("vmgenid", Flag.parse(id).orElse(true) ? UUID.randomUUID().toString() : id));
    VmConfig restored = VmConfig.empty().withValues(values).withDescription(saved.description());
    for (VolumeId volume : doubtful) {
      restored = GuestDisks.withUnused(restored, volume);
    }
    return restored;
  }

  private StorageId target(String key, VolumeId was, Request request) throws IOException {
    StorageId storage = request.storage().orElse(was.storage());
    try {
      storages.requireImages(storage);
      return storage;
    } catch (InvalidInput unusable) {
      throw new Refused(key + ": " + unusable.getMessage() + "; choose another with --storage");
    }
  }

  /** The storages that a restore writes to. */
  public static Set<StorageId> targetStorages(VmConfig saved, Request request) {
    Set<StorageId> targets = new LinkedHashSet<>();
    for (Drive drive : Drive.in(saved.values())) {
      Optional<StorageId> storage =
          request.storage().or(() -> drive.volume().map(VolumeId::storage));
      if (!drive.cdrom() && storage.isPresent()) {
        targets.add(storage.get());
      }
    }
    return targets;
  }
}
