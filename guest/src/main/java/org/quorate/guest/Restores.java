package org.quorate.guest;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.files.GuestLocks;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.archive.BackupArchive;

/** Guests made from their backups. */
public final class Restores {
  private final Workplace at;
  private final long bytesPerSecond;

  Restores(Workplace at) {
    this(at, 0);
  }

  private Restores(Workplace at, long bytesPerSecond) {
    this.at = at;
    this.bytesPerSecond = bytesPerSecond;
  }

  /** The same, writing at most so many bytes a second; 0 for no limit. */
  public Restores limited(long atMost) {
    return new Restores(at, atMost);
  }

  /**
   * How a guest shall come back.
   *
   * @param storage for all disks; empty for where they were
   * @param replace whether a guest of that number may be there, whose disks go then
   * @param renewed whether it gets addresses and identities of its own
   */
  public record Wish(Optional<StorageId> storage, boolean replace, boolean renewed) {}

  /** Where a backup lies on this node. */
  public Path file(VolumeId backup) throws IOException {
    return at.storages().path(backup);
  }

  /**
   * The configuration in a backup.
   *
   * @throws InvalidInput when the file is no backup
   */
  public VmConfig config(Path archive) throws IOException {
    return VmConfig.parse(BackupArchive.config(archive));
  }

  /** Refuses what {@link #restore} would refuse, without doing anything. */
  public void check(Path archive, VmId vmid, Wish wish) throws IOException {
    var readable = config(archive);
    for (BackupArchive.Entry entry : BackupArchive.entries(archive)) {
      if (entry.disk().isPresent()) {
        var sane = size(archive, entry);
      }
    }
    if (wish.storage().isPresent()) {
      at.storages().requireImages(wish.storage().get());
    }
    if (at.store().everywhere().containsKey(vmid)) {
      if (!wish.replace()) {
        throw new Refused(
            "VM " + vmid + " already exists: choose another number, or --force 1 to replace it");
      }
      VmConfig there = at.config(vmid);
      Workplace.requireUnlocked(vmid, there, false);
      GuestRemoval.requireUnprotected(vmid, there, "replace");
      new GuestDisks(at).requireNoNeed(GuestDisks.owned(vmid, there));
      if (at.process(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: shut it down to replace it");
      }
    }
  }

  private static DiskSize size(Path archive, BackupArchive.Entry disk) throws IOException {
    QcowHeader header =
        QcowHeader.parse(BackupArchive.start(archive, disk, QcowHeader.LENGTH))
            .orElseThrow(
                () -> new InvalidInput("'" + archive + "': '" + disk.name() + "' is no disk"));
    header.requireAlone("'" + archive + "': '" + disk.name() + "'");
    return new DiskSize(header.virtualBytes());
  }

  /** Makes the guest; when that fails, one that was there before is as it was. */
  public void restore(Path archive, VmId vmid, Wish wish, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      check(archive, vmid, wish);
      Optional<VmConfig> before = at.store().read(vmid);
      NewDisks allocated = before.isEmpty() ? take(vmid) : NewDisks.of(at, vmid);
      boolean done = false;
      try {
        Set<VolumeId> there =
            before.map(config -> GuestDisks.owned(vmid, config)).orElseGet(Set::of);
        VmConfig config = restored(archive, vmid, wish, there, allocated, progress);
        List<BackupArchive.Entry> saved = BackupArchive.entries(archive);
        Set<VolumeId> replaced = before.map(old -> replaced(saved, vmid, old)).orElseGet(Set::of);
        for (VolumeId volume : there) { // what the backup does not have is nobody's to remove
          boolean named = GuestDisks.references(config).contains(volume);
          config =
              named || replaced.contains(volume) ? config : GuestDisks.withUnused(config, volume);
        }
        allocated.replace(replaced);
        allocated.name(config);
        done = true;
      } finally {
        if (!done) {
          allocated.undo();
        }
      }
      allocated.keepAndFree(progress);
    }
  }

  private NewDisks take(VmId vmid) throws IOException, InterruptedException {
    try {
      return NewDisks.ofNew(at, vmid, "create", vmid);
    } catch (FileAlreadyExistsException meanwhile) {
      throw new Refused("VM " + vmid + " already exists: choose another number");
    }
  }

  /** The disks whose place is taken by those of the backup. */
  private static Set<VolumeId> replaced(List<BackupArchive.Entry> saved, VmId vmid, VmConfig old) {
    Set<VolumeId> replaced = new HashSet<>();
    for (BackupArchive.Entry entry : saved) {
      entry
          .disk()
          .flatMap(key -> GuestDisks.disk(vmid, old.values(), key))
          .ifPresent(replaced::add);
    }
    return replaced;
  }

  private VmConfig restored(
      Path archive,
      VmId vmid,
      Wish wish,
      Set<VolumeId> there,
      NewDisks allocated,
      Progress progress)
      throws IOException, InterruptedException {
    VmConfig saved = config(archive);
    saved.problems().forEach(problem -> progress.warn("its configuration: " + problem));
    Map<String, BackupArchive.Entry> disks = new HashMap<>();
    for (BackupArchive.Entry entry : BackupArchive.entries(archive)) {
      entry.disk().ifPresent(key -> disks.put(key, entry));
    }
    SortedMap<String, String> values = new TreeMap<>(saved.values());
    values.remove("lock");
    values.keySet().removeIf(key -> key.startsWith("unused"));
    for (Drive drive : Drive.in(values)) {
      BackupArchive.Entry entry = disks.get(drive.key());
      Optional<VolumeId> was = drive.volume();
      if (entry != null && was.isPresent()) {
        StorageId storage = target(drive.key(), was.get(), wish);
        Volume made = disk(archive, entry, drive, vmid, storage, allocated, progress);
        values.put(drive.key(), drive.allocated(made.id(), made.size()).toString());
      } else if (drive.isSeed()) {
        StorageId storage = target(drive.key(), was.orElseThrow(), wish);
        Volume seed = at.storages().seed(storage, vmid, DiskFormat.RAW, Drive.SEED_SIZE);
        if (!there.contains(seed.id())) {
          allocated.add(seed.id());
        }
        values.put(drive.key(), drive.allocated(seed.id(), seed.size()).toString());
      } else if (!drive.cdrom() && (was.isEmpty() || !there.contains(was.get()))) {
        values.remove(drive.key());
        progress.warn(drive.key() + " ('" + drive + "') is not in the backup and was left out");
      }
    }
    if (wish.renewed()) {
      Clones.renew(at, values);
    }
    return VmConfig.empty().withValues(values).withDescription(saved.description());
  }

  private StorageId target(String key, VolumeId was, Wish wish) throws IOException {
    StorageId storage = wish.storage().orElse(was.storage());
    try {
      at.storages().requireImages(storage);
      return storage;
    } catch (InvalidInput unusable) {
      throw new Refused(key + ": " + unusable.getMessage() + "; choose another with --storage");
    }
  }

  private Volume disk(
      Path archive,
      BackupArchive.Entry entry,
      Drive drive,
      VmId vmid,
      StorageId storage,
      NewDisks allocated,
      Progress progress)
      throws IOException, InterruptedException {
    DiskFormat format =
        at.storages().format(storage, DirectoryLayout.format(drive.volume().orElseThrow()));
    Volume made =
        new GuestDisks(at).allocate(storage, vmid, format, size(archive, entry), progress);
    allocated.add(made.id());
    progress.line(drive.key() + ": restoring to '" + made.id() + "', " + made.size());
    String place =
        "driver=qcow2,file.driver=raw,file.offset="
            + entry.offset()
            + ",file.file.driver=file,file.file.filename="
            + archive.toString().replace(",", ",,");
    new DiskCopy(at, bytesPerSecond)
        .fill(drive.key(), List.of("--image-opts", place), made, progress);
    return made;
  }
}
