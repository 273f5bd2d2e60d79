package org.quorate.backup.vm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.quorate.guest.restore.GuestRestores;
import org.quorate.guest.restore.RestoredRules;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.guest.volume.VolumeAllocator;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.BackupName;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.vm.clone.Clones;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.snapshot.DiskSnapshots;
import org.quorate.vm.volume.ActiveVolumes;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.DiskCopy;
import org.quorate.vm.volume.QemuVolumes;

/** Restores VMs from backups. */
public final class Restores extends GuestRestores<VmConfig> {
  /** The subject is {@code VMID.UNIQUE}. */
  public static final OperationKind KIND = OperationKind.persistent("restore", "restoring");

  /** Options that refer to an operation, a snapshot or saved memory, none of which is saved. */
  private static final Set<String> NOT_RESTORED =
      Set.of("lock", "parent", "vmstate", "runningmachine", "runningcpu", UnfinishedRestore.OPTION);

  private final QemuVolumes vms;
  private final Clones clones;
  private final DiskSnapshots diskSnapshots;
  private final ActiveVolumes activeVolumes;
  private final DiskCopy diskCopy;

  public Restores(
      QemuVolumes vms,
      Clones clones,
      DiskSnapshots diskSnapshots,
      ActiveVolumes activeVolumes,
      DiskCopy diskCopy) {
    super(KIND, vms);
    this.vms = vms;
    this.clones = clones;
    this.diskSnapshots = diskSnapshots;
    this.activeVolumes = activeVolumes;
    this.diskCopy = diskCopy;
  }

  /**
   * The options of a restore.
   *
   * @param storage for all disks; empty for those of the replaced disks, else their original ones
   * @param replace whether to overwrite a guest with that ID, which frees its disks
   * @param renewed whether to generate new MAC addresses and identifiers
   * @param replaceRules whether the caller may replace the firewall rules of an existing guest
   */
  public record Request(
      Optional<StorageId> storage, boolean replace, boolean renewed, boolean replaceRules) {
    /** For a caller who has all rights. */
    public Request(Optional<StorageId> storage, boolean replace, boolean renewed) {
      this(storage, replace, renewed, true);
    }
  }

  /** Refuses a restore that its caller may not make. */
  @FunctionalInterface
  public interface Rights {
    void require(VmConfig saved, Collection<StorageId> targets) throws IOException;
  }

  /**
   * The configuration in a backup.
   *
   * @throws InvalidInput when the file is no backup
   */
  public VmConfig config(Path archive) throws IOException {
    return open(archive).config();
  }

  @Override
  protected String savedConfig(Path archive) throws IOException {
    return config(archive).text();
  }

  /** Opens a backup of any kind. */
  public VmBackup open(Path archive) throws IOException {
    String name = String.valueOf(archive.getFileName());
    if (BackupName.parse(name)
        .filter(backup -> backup.type().equals(GuestType.CONTAINER.apiName()))
        .isPresent()) {
      throw ofContainer(name);
    }
    return VmBackup.of(storages, archive);
  }

  static InvalidInput ofContainer(String name) {
    return new InvalidInput(
        Message.of(
            "restore.container-backup",
            "'{name}' is a container's backup: use 'pct restore'",
            name));
  }

  /** Runs the checks of {@link #restore} that do not read the disks. */
  public void check(Path archive, VmId vmid, Request request) throws IOException {
    var unused = check(open(archive), vmid, request);
  }

  private ReplacedGuest check(VmBackup backup, VmId vmid, Request request) throws IOException {
    backup.requireRestorable();
    if (request.storage().isPresent()) {
      storages.requireImages(request.storage().get());
    }
    return new ReplacedGuest(vmid, replaceable(vmid, request.replace()).orElseGet(VmConfig::empty));
  }

  /** A restore with all rights and no bandwidth limit. */
  public void restore(Path archive, VmId vmid, Request request, Progress progress)
      throws IOException, InterruptedException {
    restore(archive, vmid, request, 0, (_, _) -> {}, GuestPlacement.NONE, progress);
  }

  /**
   * Verifies the archive and creates the VM.
   *
   * @param bytesPerSecond the write limit; 0 for none
   * @param rights is asked under the lock
   */
  public void restore(
      Path archive,
      VmId vmid,
      Request request,
      long bytesPerSecond,
      Rights rights,
      GuestPlacement placement,
      Progress progress)
      throws IOException, InterruptedException {
    restore(
        archive,
        vmid,
        request,
        bytesPerSecond,
        rights,
        placement,
        (_, whole, _, _) -> whole,
        progress);
  }

  /** Leaves the content of some disks to a live restore. */
  @FunctionalInterface
  public interface Deferral {
    /** Removes these from {@code disks}, and returns the guest with the record of them. */
    Restored<VmConfig> apply(
        VmBackup backup,
        Restored<VmConfig> whole,
        Map<String, Volume> disks,
        RecordedVolumes<VmConfig> allocated)
        throws IOException, InterruptedException;
  }

  /** A restore that writes only the disks that are not deferred. */
  public void restore(
      Path archive,
      VmId vmid,
      Request request,
      long bytesPerSecond,
      Rights rights,
      GuestPlacement placement,
      Deferral deferral,
      Progress progress)
      throws IOException, InterruptedException {
    RestoreTarget writer = new RestoreTarget(storages, diskCopy, settings.run(), bytesPerSecond);
    Planner<VmConfig> planner =
        () -> {
          VmBackup backup = open(archive);
          ReplacedGuest old = check(backup, vmid, request);
          Map<String, StorageId> targets = targets(backup.config(), old, request, progress);
          rights.require(backup.config(), targets.values());
          return allocated -> {
            backup.prepareRestore(progress);
            SequencedMap<String, Volume> disks = new LinkedHashMap<>();
            VmConfig config = restored(backup, targets, request, old, allocated, disks, progress);
            Restored<VmConfig> whole =
                new Restored<>(
                    config.isTemplate() ? config.with("lock", "create") : config,
                    old.replacedBy(disks.keySet(), config),
                    new RestoredRules(backup.firewallRules(), request.replaceRules()));
            Restored<VmConfig> result = deferral.apply(backup, whole, disks, allocated);
            backup.extract(disks, writer, progress);
            return result;
          };
        };
    run(archive, vmid, planner, placement, progress);
  }

  @Override
  protected void deleteSnapshot(VmId vmid, VolumeId volume, String name)
      throws IOException, InterruptedException {
    // A disk that a live restore replaces stays as it is until it is freed.
    if (UnfinishedRestore.of(vms.store().require(vmid).values())
        .filter(live -> live.obsolete().contains(volume))
        .isEmpty()) {
      diskSnapshots.delete(vmid, new TreeMap<>(Map.of("disk", volume)), name);
    }
  }

  @Override
  protected void finish(VmId vmid, VmConfig config, Progress progress)
      throws IOException, InterruptedException {
    try {
      clones.templates().resume(vmid, config, progress);
    } finally {
      activeVolumes.release(vmid);
    }
  }

  /**
   * Allocates the guest's volumes, and returns its configuration.
   *
   * @param disks receives the empty volumes for the archived disks, by option
   */
  private VmConfig restored(
      VmBackup backup,
      Map<String, StorageId> targets,
      Request request,
      ReplacedGuest old,
      RecordedVolumes<VmConfig> allocated,
      Map<String, Volume> disks,
      Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = old.vmid();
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
        StorageId storage = target(drive.key(), targets);
        DiskFormat format = storages.format(storage, DirectoryLayout.format(was.orElseThrow()));
        Volume seed =
            allocated.create(claim -> storages.seed(storage, vmid, format, Drive.SEED_SIZE, claim));
        values.put(drive.key(), drive.allocated(seed.id(), seed.size()).toString());
      } else if (size != null && was.isPresent()) {
        StorageId storage = target(drive.key(), targets);
        DiskFormat format = storages.format(storage, DirectoryLayout.format(was.get()));
        Volume made =
            new VolumeAllocator(storages)
                .allocate(storage, vmid, format, size, allocated, progress);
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
    generation.ifPresent(id ->
        values.put("vmgenid", Flag.parse(id).orElse(true) ? UUID.randomUUID().toString() : id));
    VmConfig restored = SavedVm.plain(saved, values);
    for (VolumeId volume : doubtful) {
      restored = ConfiguredDisks.withUnused(restored, volume);
    }
    return restored;
  }

  private StorageId target(String key, Map<String, StorageId> targets) throws IOException {
    StorageId storage = Objects.requireNonNull(targets.get(key));
    try {
      storages.requireImages(storage);
      return storage;
    } catch (InvalidInput unusable) {
      throw new Refused(
          Message.of(
              "restore.unusable-storage",
              "{key}: {cause}; choose another with --storage",
              key,
              ErrorText.message(unusable)));
    }
  }

  /** The storages that a restore writes to. */
  public Set<StorageId> targetStorages(VmConfig saved, VmId vmid, Request request)
      throws IOException {
    VmConfig old = vms.store().read(vmid).filter(_ -> request.replace()).orElse(VmConfig.empty());
    return new LinkedHashSet<>(
        targets(saved, new ReplacedGuest(vmid, old), request, Progress.SILENT).values());
  }

  /** The storages of the disks and of the cloud-init drive, by option. */
  private Map<String, StorageId> targets(
      VmConfig saved, ReplacedGuest old, Request request, Progress progress) throws IOException {
    Map<String, StorageId> targets = new LinkedHashMap<>();
    for (Drive drive : Drive.in(saved.values())) {
      if (drive.volume().isPresent() && (!drive.cdrom() || drive.isSeed())) {
        StorageId was = drive.volume().get().storage();
        targets.put(
            drive.key(),
            request.storage().isPresent()
                ? request.storage().get()
                : defaultStorage(
                    drive.key(),
                    old.presentStorage(drive),
                    was,
                    storages::requireImages,
                    progress));
      }
    }
    return targets;
  }
}
