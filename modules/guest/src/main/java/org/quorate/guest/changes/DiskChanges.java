package org.quorate.guest.changes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.guest.blocks.BackupBitmap;
import org.quorate.guest.blocks.Bitmaps;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.blocks.ChunkBitmaps;
import org.quorate.guest.blocks.StoredChanges;
import org.quorate.guest.config.Drive;
import org.quorate.guest.qmp.QmpException;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.guest.replication.files.StoppedDiskTracker;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * Tracks one disk's changes from a new point in time on, and finds those since an earlier one. A
 * bitmap is never cleared: each point adds its own, and a later one removes the older ones. No
 * failure here fails the copy, which then reads the whole disk. See
 * docs/internals/design/0028-changed-chunks.md.
 */
public final class DiskChanges {
  /**
   * The points in time of one datastore or remote, by their unique IDs.
   *
   * @param prefix see {@link BackupBitmap#prefix}
   * @param earlier those whose bitmaps are still of use
   */
  public record Series(String prefix, Set<String> earlier, String next) {}

  private final Storages storages;
  private final String key;
  private final Volume volume;
  private final String identity;
  private final Series series;
  private final Progress progress;
  private final StoredChanges stored;

  /** The disk's own node; set by {@link #trackOpen}. */
  private Optional<String> attached = Optional.empty();

  /** Differs after any write; set by {@link #trackIdle} where that is possible. */
  private Optional<String> state = Optional.empty();

  /**
   * @param generation of the guest, as in replication
   */
  public DiskChanges(
      Storages storages,
      String key,
      Volume volume,
      String generation,
      Series series,
      Progress progress) {
    this.storages = storages;
    this.key = key;
    this.volume = volume;
    this.identity = identity(generation, key);
    this.series = series;
    this.progress = progress;
    this.stored = new StoredChanges(storages, volume, progress);
  }

  /** The identity of the disk with this key, which a rollback or restore changes. */
  public static String identity(String generation, String key) {
    return BackupBitmap.id(generation + " " + key);
  }

  /** Whether it is a drive that no other guest can write to. */
  public static boolean canTrack(
      Storages storages, VmId vmid, String key, Volume volume, Progress progress) {
    return !Drive.isFirmwareKey(key) && isExclusive(storages, vmid, key, volume, progress);
  }

  /** Whether no other guest can write to it. */
  public static boolean isExclusive(
      Storages storages, VmId vmid, String key, Volume volume, Progress progress) {
    VolumeId id = volume.id();
    try {
      return id.isBase() || storages.usage().first(id, user -> user.guest().equals(vmid)).isEmpty();
    } catch (IOException | InvalidInput unknown) {
      progress.line(
          key + ": cannot tell whether another guest uses it: " + ErrorText.describe(unknown));
      return false;
    }
  }

  private SyncPoint point(String id) {
    return new SyncPoint(BackupBitmap.id(id), 0).forDisk(identity);
  }

  private String bitmap(String id) {
    return series.prefix() + point(id).id();
  }

  private String nextBitmap() {
    return bitmap(series.next());
  }

  private Set<String> useless(Set<String> names) {
    Set<String> useful = series.earlier().stream().map(this::bitmap).collect(Collectors.toSet());
    return names.stream()
        .filter(name -> name.startsWith(series.prefix()) && !useful.contains(name))
        .collect(Collectors.toSet());
  }

  /**
   * For a disk that is open as this node. Call before the point in time: writes in between are
   * merely read twice.
   */
  public void trackOpen(BlockLayer blocks, String node) throws IOException, InterruptedException {
    attached = Optional.of(node);
    markOnStorage();
    try {
      track(blocks, node);
    } catch (QmpException refused) {
      report(refused);
    }
  }

  /** For a disk that nothing has open. It is writable only for this step, not during the copy. */
  public void trackIdle(BlockLayer daemon, Image image) throws IOException, InterruptedException {
    boolean immutable = volume.id().isBase();
    if (!immutable) {
      markOnStorage();
    }
    if (!immutable && volume.format() == DiskFormat.QCOW2) {
      Map<String, Object> node = image.node();
      node.put("node-name", key);
      try {
        daemon.add(node);
        track(daemon, key);
      } catch (QmpException refused) {
        report(refused);
      }
      daemon.remove(key);
    }
    if (image.isLocal() && StoppedDiskTracker.supports(Path.of(image.address()))) {
      state =
          Optional.of(StoppedDiskTracker.line(point(""), volume.id(), Path.of(image.address())));
    }
    state = state.map(BackupBitmap::id); // a manifest is not encrypted
  }

  /** After {@link #trackIdle}: a text that differs after any write, where that is possible. */
  public Optional<String> state() {
    return state;
  }

  private void markOnStorage() throws IOException {
    stored.forget(this::useless);
    stored.mark(nextBitmap());
  }

  private void track(BlockLayer blocks, String node) throws IOException, InterruptedException {
    Bitmaps bitmaps = new Bitmaps(blocks);
    Set<String> obsolete = new TreeSet<>(useless(bitmaps.of(node, true)));
    bitmaps.of(node, false).stream().filter(BackupBitmap::isName).forEach(obsolete::add);
    for (String name : obsolete) {
      bitmaps.remove(node, name);
    }
    bitmaps.track(node, nextBitmap(), volume.format() == DiskFormat.QCOW2, List.of());
  }

  private void report(IOException failure) {
    progress.line(key + ": cannot track changes: " + ErrorText.describe(failure));
  }

  /**
   * The chunks that may differ from an earlier point; empty if that is unknown. Call after the new
   * point in time.
   *
   * @param shown the node from which the copy reads
   */
  public Optional<BitSet> since(String earlier, ChunkBitmaps chunks, String shown)
      throws InterruptedException {
    String node = attached.orElse(shown);
    try {
      stored.recall(bitmap(earlier), chunks.blocks(), node, chunks.scratch());
      if (new Bitmaps(chunks.blocks()).of(node, true).contains(bitmap(earlier))) {
        return Optional.of(chunks.read(node, bitmap(earlier)));
      }
    } catch (IOException failed) {
      report(failed);
    }
    return Optional.empty();
  }
}
