package org.quorate.guest.backup.chunks;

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
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.RestoreCheck;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.Manifest;
import org.quorate.guest.BackupOptions;
import org.quorate.guest.blocks.BackupBitmap;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.blocks.ChunkBitmaps;
import org.quorate.guest.changes.DiskChanges;
import org.quorate.guest.config.Drive;
import org.quorate.model.ByteSize;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * One backup of a VM into a datastore: decides what is read of each disk. Closing it before {@link
 * #commit} aborts it. See docs/internals/design/0028-changed-chunks.md.
 */
public final class ChunkedBackup implements AutoCloseable {

  /**
   * The manifest attribute with the keys of the disks whose bitmaps missed a write. It is an
   * annotation of the previous backup too, so that a failed backup does not lose the finding.
   */
  public static final String MISMATCH = "bitmap-mismatch";

  /** Of so many backups in a row, one reads the whole disk. */
  public static final int FULL_READ_EVERY = 30;

  /** Begins the manifest attribute that counts a disk's backups since it was read in full. */
  private static final String INCREMENTS = "increments.";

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

  /** Either a base, or why there is none. */
  private record Plan(Optional<DiskBackup.Base> base, String whyNone) {
    static Plan full(String reason) {
      return new Plan(Optional.empty(), reason);
    }
  }

  private final Storages storages;
  private final VmId vmid;
  private final BackupOptions options;
  private final Progress progress;
  private final DatastoreWorkers workers;

  /** By key; filled before the point in time. */
  private final Map<String, DiskChanges> tracked = new HashMap<>();

  /** The keys for {@link #MISMATCH}, as they are found. */
  private final Set<String> mismatches = new TreeSet<>();

  /** Set by {@link #begin}. */
  private @Nullable Destination destination;

  public ChunkedBackup(Storages storages, VmId vmid, BackupOptions options, Progress progress) {
    this.storages = storages;
    this.vmid = vmid;
    this.options = options;
    this.progress = progress;
    this.workers = new DatastoreWorkers(options.storage());
  }

  /** Opens the datastore; call first. */
  public void begin() throws IOException, InterruptedException {
    progress.line("creating a backup in datastore '" + options.storage() + "'");
    destination = workers.call(this::open);
  }

  private Destination open() throws IOException {
    Datastore store = storages.datastores().openForWriting(options.storage());
    BackupWriter begun = workers.begin(store);
    String prefix = BackupBitmap.prefix(store.identity());
    List<BackupId> earlier = store.list(BackupId.VM, vmid.toString());
    String reason = "the datastore has no backup of this VM";
    try {
      if (!earlier.isEmpty()) {
        store
            .annotation(earlier.getLast(), MISMATCH)
            .ifPresent(keys -> mismatches.addAll(List.of(keys.split(",", -1))));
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
  public void trackAttached(String key, Volume volume, String generation, BlockLayer guest)
      throws IOException, InterruptedException {
    if (DiskChanges.canTrack(storages, vmid, key, volume, progress)) {
      changes(key, volume, generation).trackOpen(guest, guest.own(key));
    }
  }

  /** Tracks a disk that nothing has open yet. */
  public void trackIdle(
      String key, Volume volume, String generation, BlockLayer daemon, Image image)
      throws IOException, InterruptedException {
    if (DiskChanges.canTrack(storages, vmid, key, volume, progress)) {
      DiskChanges changes = changes(key, volume, generation);
      changes.trackIdle(daemon, image);
      changes.state().ifPresent(text -> to().writer().attribute(STATE + key, text));
    }
  }

  private DiskChanges changes(String key, Volume volume, String generation) {
    Set<String> previous =
        to().previous().map(backup -> Set.of(backup.manifest().uuid())).orElse(Set.of());
    var series =
        new DiskChanges.Series(to().bitmapPrefix(), previous, to().writer().uuid().toString());
    DiskChanges changes = new DiskChanges(storages, key, volume, generation, series, progress);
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
      if (plan.base().isPresent()) {
        DiskBackup backup = backup(disk, plan);
        backup.readSample();
        noteMismatch(disk, backup);
      }
    }
    for (Disk disk : disks) {
      write(disk);
    }
  }

  private void write(Disk disk) throws IOException, InterruptedException {
    Plan plan = plan(disk);
    DiskBackup backup = backup(disk, plan);
    long storedBefore = to().writer().storedBytes();
    int increments =
        1
            + to().previousAttribute(INCREMENTS + disk.key())
                .filter(text -> text.matches("[0-9]{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
    if (plan.base().isEmpty()) {
      backup.readRest(plan.whyNone());
    } else if (increments >= FULL_READ_EVERY) {
      backup.readRest("one in " + FULL_READ_EVERY + " backups compares all unchanged chunks");
      noteMismatch(disk, backup);
    } else {
      backup.readChanges();
      noteMismatch(disk, backup);
      if (backup.hasMismatch()) {
        backup.readRest("its dirty bitmap has missed a write");
      } else {
        to().writer().attribute(INCREMENTS + disk.key(), Integer.toString(increments));
      }
    }
    workers.submit(() -> to().writer().addIndex(disk.indexName(), backup.index()));
    workers.awaitBacklog(0);
    progress.line(
        "%s: read %s of %s, added %s to the datastore"
            .formatted(
                disk.key(),
                ByteSize.text(backup.readBytes()),
                ByteSize.text(disk.bytes()),
                ByteSize.text(to().writer().storedBytes() - storedBefore)));
  }

  private DiskBackup backup(Disk disk, Plan plan) {
    return new DiskBackup(
        disk, workers, to().writer(), plan.base(), options.bytesPerSecond(), progress);
  }

  private Plan plan(Disk disk) throws IOException, InterruptedException {
    DiskChanges changes = tracked.get(disk.key());
    StoredBackup previous = to().previous().orElse(null);
    if (changes == null) {
      return Plan.full(
          Drive.isFirmwareKey(disk.key())
              ? "firmware state has no dirty bitmap"
              : "it is shared or passed through, so QEMU may not see every write");
    }
    if (previous == null) {
      return Plan.full(to().whyNone());
    }
    if (!mismatches.isEmpty()) {
      return Plan.full("a dirty bitmap of this VM has missed a write");
    }
    Optional<Manifest.Entry> before = previous.file(disk.indexName());
    if (before.isEmpty() || before.get().size() != disk.bytes()) {
      return Plan.full(
          before.isEmpty() ? "the previous backup does not contain it" : "its size has changed");
    }
    boolean untouched =
        changes.state().isPresent()
            && changes.state().equals(to().previousAttribute(STATE + disk.key()));
    BitSet chunks =
        untouched
            ? new BitSet()
            : changes
                .since(previous.manifest().uuid(), new ChunkBitmaps(disk.blocks()), disk.node())
                .orElse(null);
    if (chunks == null) {
      return Plan.full(
          "it has no valid dirty bitmap for backup '%s', as after a restart, crash, rollback, restore or disk move, or when a newer backup was removed"
              .formatted(previous.id()));
    }
    chunks.flip(0, ChunkBitmaps.count(disk.bytes()));
    return workers.call(
        () -> {
          try {
            return new Plan(
                Optional.of(new DiskBackup.Base(previous.index(disk.indexName()), chunks)), "");
          } catch (IOException | InvalidInput unusable) {
            return Plan.full(unreadable(unusable));
          }
        });
  }

  private void noteMismatch(Disk disk, DiskBackup backup) throws IOException, InterruptedException {
    if (!backup.hasMismatch()) {
      return;
    }
    StoredBackup previous = to().previous().orElseThrow();
    mismatches.add(disk.key());
    progress.warn(
        "%s differs from backup '%s' where no write was tracked, so earlier backups may lack data: check whether another program writes to the disk, and check its storage"
            .formatted(disk.key(), previous.id()));
    workers.submit(
        () -> {
          if (previous.store().contains(previous.id())) {
            previous
                .store()
                .annotate(previous.id(), MISMATCH, Optional.of(String.join(",", mismatches)));
          }
        });
    workers.awaitBacklog(0);
  }

  /** Makes the backup visible. This cannot be stopped, so release the guest first. */
  public VolumeId commit(Instant time, RestoreCheck.OfStored check) throws IOException {
    if (!mismatches.isEmpty()) {
      to().writer().attribute(MISMATCH, String.join(",", mismatches));
    }
    BackupId wanted =
        new BackupId(BackupId.VM, vmid.toString(), time.truncatedTo(ChronoUnit.SECONDS));
    VolumeId id =
        VolumeId.of(
            options.storage(),
            Uninterruptible.get(
                Thread.ofPlatform().daemon(), () -> to().writer().commit(wanted, check)));
    options.addedBytes().accept(to().writer().storedBytes());
    progress.line("created backup '" + id + "'");
    return id;
  }

  @Override
  public void close() throws IOException {
    workers.close();
  }
}
