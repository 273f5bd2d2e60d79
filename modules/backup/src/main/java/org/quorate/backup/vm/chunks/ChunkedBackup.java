package org.quorate.backup.vm.chunks;

import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.backup.BackupOptions;
import org.quorate.blocks.BackupBitmap;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.blocks.Distrust;
import org.quorate.blocks.changes.BackupSeries;
import org.quorate.blocks.changes.DiskChanges;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.Manifest;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.ByteSize;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.BackupOwners;
import org.quorate.storage.node.Storages;
import org.quorate.storage.tracking.BackupTracking;

/**
 * One backup of a VM into a datastore: decides what is read of each disk. Closing it before {@link
 * #commit} aborts it. See docs/internals/design/0028-changed-chunks.md.
 */
public final class ChunkedBackup implements AutoCloseable {

  /** Of so many backups in a row, one reads the whole disk. */
  public static final int FULL_READ_EVERY = 30;

  /** Begins the manifest attribute with the state of a disk that no QEMU had open. */
  private static final String STATE = "state.";

  /** A disk as of the backup's point in time. */
  public record Disk(String key, BlockLayer blocks, String node, long bytes) {
    String indexName() {
      return "drive-" + key + ".img.fidx";
    }
  }

  /**
   * @param previous the guest's newest backup, if its chunks can be used
   * @param whyNone the reason if they cannot
   */
  record Destination(
      BackupWriter writer, String bitmapPrefix, Optional<StoredBackup> previous, String whyNone) {
    Optional<String> previousAttribute(String name) {
      return previous.map(backup -> backup.manifest().attributes().get(name));
    }
  }

  /**
   * @param base with which the chunks that are read are compared
   * @param whyAll why the whole disk is read; empty to read the changes since the base
   */
  private record Plan(Optional<DiskBackup.Base> base, Optional<String> whyAll) {
    static Plan full(String reason) {
      return new Plan(Optional.empty(), Optional.of(reason));
    }
  }

  private final Storages storages;
  private final VmId vmid;
  private final BackupOptions options;
  private final Progress progress;
  private final DatastoreWorkers workers;
  private final BackupId name;
  private final BackupTracking tracking;

  /** By key; filled before the point in time. */
  private final Map<String, DiskChanges> tracked = new HashMap<>();

  /** By key, why a disk is not tracked; filled with {@link #tracked}. */
  private final Map<String, Distrust> distrusted = new HashMap<>();

  /** By key, the {@link BackupSeries#state} of the idle disks that have one. */
  private final Map<String, String> states = new HashMap<>();

  /** Set by {@link #begin}. */
  private @Nullable Destination destination;

  /**
   * @param time names the backup
   */
  public ChunkedBackup(
      Storages storages, VmId vmid, Instant time, BackupOptions options, Progress progress) {
    this.storages = storages;
    this.vmid = vmid;
    this.options = options;
    this.progress = progress;
    this.workers = new DatastoreWorkers(options.storage());
    this.name = new BackupId(BackupId.VM, vmid.toString(), time.truncatedTo(ChronoUnit.SECONDS));
    this.tracking = storages.datastores().tracking(options.storage(), name);
  }

  /** Opens the datastore; call first, with the guest locked. */
  public void begin() throws IOException, InterruptedException {
    progress.line("creating a backup in datastore '" + options.storage() + "'");
    tracking.begin();
    destination = workers.call(this::open);
    Optional<StoredBackup> previous = to().previous();
    if (previous.isPresent()) {
      workers.submit(() -> tracking.follow(previous.get()));
      workers.awaitBacklog(0);
    }
  }

  private Destination open() throws IOException {
    Datastore store = storages.datastores().openForWriting(options.storage());
    BackupWriter begun = workers.begin(store);
    String prefix = BackupBitmap.prefix(store.identity());
    BackupOwners.Next next =
        storages
            .backupOwners()
            .next(storages.stored(options.storage()), VolumeId.of(options.storage(), name));
    next.owner().attributes().forEach(begun::attribute);
    List<BackupId> earlier = next.earlierNames();
    String reason = "the datastore has no backup of this VM";
    try {
      if (!earlier.isEmpty()) {
        StoredBackup previous = store.backup(earlier.getLast());
        if (previous.hasCurrentKey()) {
          var authenticated = previous.requireKey();
          return new Destination(begun, prefix, Optional.of(previous), "");
        }
        reason = "the encryption key has changed since the previous backup";
      }
    } catch (IOException | InvalidInput unusable) {
      reason = unreadable(unusable);
    }
    return new Destination(begun, prefix, Optional.empty(), reason);
  }

  private static String unreadable(Exception cause) {
    return "cannot read the previous backup: " + ErrorText.describe(cause);
  }

  private Destination to() {
    return Objects.requireNonNull(destination);
  }

  /** Tracks a drive of the running guest; call before the point in time. */
  public void trackAttached(
      String key, String value, Volume volume, String generation, BlockLayer guest)
      throws IOException, InterruptedException {
    if (isTrusted(key, value, volume)) {
      changes(key, volume, series(key, generation)).trackOpen(point(), guest, guest.own(key));
    }
  }

  /** Tracks a disk that nothing has open yet. */
  public void trackIdle(
      String key, String value, Volume volume, String generation, BlockLayer daemon, Image image)
      throws IOException, InterruptedException {
    if (isTrusted(key, value, volume)) {
      BackupSeries series = series(key, generation);
      changes(key, volume, series).trackIdle(point(), daemon, image);
      series
          .state(volume.id(), image)
          .ifPresent(text -> {
            states.put(key, text);
            to().writer().attribute(STATE + key, text);
          });
    }
  }

  private boolean isTrusted(String key, String value, Volume volume) throws IOException {
    Optional<Distrust> distrust =
        Distrust.ofDisk(
            storages::usage, storages.changeTracking(), vmid, key, value, volume.id(), progress);
    distrust.ifPresent(why -> distrusted.put(key, why));
    return distrust.isEmpty();
  }

  private String point() {
    return to().writer().uuid().toString();
  }

  private BackupSeries series(String key, String generation) {
    Set<String> previous =
        to().previous().map(backup -> Set.of(backup.manifest().uuid())).orElse(Set.of());
    return new BackupSeries(to().bitmapPrefix(), BackupSeries.identity(generation, key), previous);
  }

  private DiskChanges changes(String key, Volume volume, BackupSeries series) {
    DiskChanges changes = new DiskChanges(storages, key, volume, series, progress);
    tracked.put(key, changes);
    return changes;
  }

  /** As {@link BackupWriter#addBlob}. */
  public void addBlob(String name, byte[] content) throws IOException, InterruptedException {
    workers.submit(() -> to().writer().addBlob(name, content));
    workers.awaitBacklog(0);
  }

  /** Stores the disks. Indexes are large, so only one disk's are in memory at a time. */
  public void write(List<Disk> disks) throws IOException, InterruptedException {
    // A mismatch discredits all bitmaps, so the other samples precede the first tracked disk.
    for (Disk disk :
        disks.stream().filter(one -> tracked.containsKey(one.key())).skip(1).toList()) {
      Plan plan = plan(disk);
      if (plan.whyAll().isEmpty()) {
        DiskBackup backup = backup(disk, plan);
        read(disk, backup, backup::readSample);
      }
    }
    for (Disk disk : disks) {
      write(disk);
    }
  }

  private void write(Disk disk) throws IOException, InterruptedException {
    Plan plan = plan(disk);
    DiskBackup backup = backup(disk, plan);
    Optional<String> whyAll = plan.whyAll();
    read(
        disk, backup, whyAll.isEmpty() ? backup::readChanges : () -> backup.readRest(whyAll.get()));
    if (whyAll.isPresent()) {
      tracking.readInFull(disk.key());
    } else if (backup.hasMismatch()) {
      backup.readRest("its dirty bitmap has missed a write");
      tracking.readInFull(disk.key());
    } else {
      tracking.readChanges(disk.key());
    }
    workers.submit(() -> to().writer().addIndex(disk.indexName(), backup.index()));
    workers.awaitBacklog(0);
    // The size of the new chunks would tell whether other guests' backups have the same data.
    progress.line(
        "%s: read %s of %s"
            .formatted(disk.key(), ByteSize.text(backup.readBytes()), ByteSize.text(disk.bytes())));
  }

  private DiskBackup backup(Disk disk, Plan plan) {
    return new DiskBackup(
        disk,
        workers,
        to().writer(),
        plan.base(),
        options.bytesPerSecond(),
        () -> tracking.missed(disk.key()),
        progress);
  }

  private Plan plan(Disk disk) throws IOException, InterruptedException {
    DiskChanges changes = tracked.get(disk.key());
    StoredBackup previous = to().previous().orElse(null);
    if (changes == null) {
      // A running VM's firmware state is copied, and not announced.
      return Plan.full(distrusted.getOrDefault(disk.key(), Distrust.FIRMWARE).reason());
    }
    if (previous == null) {
      return Plan.full(to().whyNone());
    }
    Optional<Manifest.Entry> before = previous.file(disk.indexName());
    if (before.isEmpty() || before.get().size() != disk.bytes()) {
      return Plan.full(
          before.isEmpty() ? "the previous backup does not contain it" : "its size has changed");
    }
    Optional<String> whyAll = whyAll(disk.key());
    if (whyAll.isPresent() && !tracking.isComparable(disk.key())) {
      return new Plan(Optional.empty(), whyAll);
    }
    boolean untouched =
        to().previousAttribute(STATE + disk.key())
            .filter(state -> state.equals(states.get(disk.key())))
            .isPresent();
    BitSet chunks =
        untouched
            ? new BitSet()
            : changes
                .since(previous.manifest().uuid(), new ChunkBitmaps(disk.blocks()), disk.node())
                .orElse(null);
    if (chunks == null) {
      return Plan.full(
          whyAll.orElse(
              "it has no valid dirty bitmap for backup '%s', as after a restart, crash, rollback, restore or disk move, or when a newer backup was removed"
                  .formatted(previous.id())));
    }
    chunks.flip(0, ChunkBitmaps.count(disk.bytes()));
    return workers.call(() -> {
      try {
        return new Plan(
            Optional.of(new DiskBackup.Base(previous.index(disk.indexName()), chunks)), whyAll);
      } catch (IOException | InvalidInput unusable) {
        return Plan.full(unreadable(unusable));
      }
    });
  }

  /** Why a disk is read in full even if it has a bitmap. */
  private Optional<String> whyAll(String key) {
    if (options.fullRead()) {
      return Optional.of("a full read was requested");
    }
    return tracking
        .whyReset(key)
        .or(() ->
            Optional.of("one in " + FULL_READ_EVERY + " backups compares all unchanged chunks")
                .filter(_ -> tracking.lineage(key).next().increments() >= FULL_READ_EVERY));
  }

  /** Reports a mismatch also if the reading fails afterwards. */
  private void read(Disk disk, DiskBackup backup, Uninterruptible.Action reading)
      throws IOException, InterruptedException {
    try {
      reading.run();
    } finally {
      if (backup.hasMismatch()) {
        progress.warn(
            "%s differs from backup '%s' where no write was tracked, so the backups since its last full read are suspect: check whether another program writes to the disk, and check its storage"
                .formatted(disk.key(), to().previous().orElseThrow().id()));
      }
    }
    if (backup.hasMismatch()) {
      try {
        workers.submit(() -> tracking.annotate(to().previous().orElseThrow().store()));
        workers.awaitBacklog(0);
      } finally {
        tracking.missed(disk.key()); // fails the backup if the record still cannot be written
      }
    }
  }

  /** Makes the backup visible. This cannot be stopped, so release the guest first. */
  public VolumeId commit(RestoreCheck.OfStored check) throws IOException {
    tracking.addTo(to().writer());
    VolumeId id =
        VolumeId.of(
            options.storage(),
            Uninterruptible.get(
                Thread.ofPlatform().daemon(), () -> to().writer().commit(name, check)));
    progress.line("created backup '" + id + "'");
    return id;
  }

  @Override
  public void close() throws IOException {
    workers.close();
  }
}
