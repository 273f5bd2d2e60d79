package org.quorate.guest.backup.chunks;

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
import org.quorate.guest.qmp.QmpException;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.guest.replication.files.StoppedDiskTracker;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.image.Image;
import org.quorate.storage.node.Storages;

/**
 * Tracks one disk's changes from the new backup on, and finds those since the previous one. A
 * bitmap is never cleared: each backup adds its own, and the next one removes the older ones. No
 * failure here fails the backup, which then reads the whole disk.
 */
final class DiskChanges {
  /** Begins the manifest attribute with the state of a disk that no QEMU had open. */
  private static final String STATE = "state.";

  private final Storages storages;
  private final String key;
  private final Volume volume;
  private final String identity;
  private final ChunkedBackup.Destination to;
  private final Progress progress;
  private final StoredChanges stored;

  /** The disk's node in the guest's QEMU; set by {@link #trackAttached}. */
  private Optional<String> attached = Optional.empty();

  /** Differs after any write; set by {@link #trackIdle} where that is possible. */
  private Optional<String> state = Optional.empty();

  /**
   * @param generation of the guest, as in replication
   */
  DiskChanges(
      Storages storages,
      String key,
      Volume volume,
      String generation,
      ChunkedBackup.Destination to,
      Progress progress) {
    this.storages = storages;
    this.key = key;
    this.volume = volume;
    this.identity = BackupBitmap.id(generation + " " + key);
    this.to = to;
    this.progress = progress;
    this.stored = new StoredChanges(storages, volume, progress);
  }

  private SyncPoint point(String backupUuid) {
    return new SyncPoint(BackupBitmap.id(backupUuid), 0).forDisk(identity);
  }

  private String bitmap(String backupUuid) {
    return to.bitmapPrefix() + point(backupUuid).id();
  }

  private String previousBitmap() {
    return to.previous().map(backup -> bitmap(backup.manifest().uuid())).orElse("");
  }

  private String nextBitmap() {
    return bitmap(to.writer().uuid().toString());
  }

  private Set<String> useless(Set<String> names) {
    return names.stream()
        .filter(name -> name.startsWith(to.bitmapPrefix()) && !name.equals(previousBitmap()))
        .collect(Collectors.toSet());
  }

  /** Call before the point in time: writes in between are merely read twice. */
  void trackAttached(BlockLayer guest) throws IOException, InterruptedException {
    attached = Optional.of(guest.own(key));
    markOnStorage();
    try {
      track(guest, attached.get());
    } catch (QmpException refused) {
      report(refused);
    }
  }

  /** For a disk that nothing has open. It is writable only for this step, not during the copy. */
  void trackIdle(BlockLayer daemon, Image image) throws IOException, InterruptedException {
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
    state.ifPresent(text -> to.writer().attribute(STATE + key, text));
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
   * The chunks that may differ from the previous backup; empty if that is unknown. Call after the
   * point in time.
   *
   * @param shown the node from which the backup reads
   */
  Optional<BitSet> sincePrevious(BlockLayer blocks, String shown) throws InterruptedException {
    if (state.isPresent() && state.equals(to.previousAttribute(STATE + key))) {
      return Optional.of(new BitSet());
    }
    String node = attached.orElse(shown);
    ChunkBitmaps chunks = new ChunkBitmaps(blocks);
    try {
      stored.recall(previousBitmap(), blocks, node, chunks.scratch());
      if (new Bitmaps(blocks).of(node, true).contains(previousBitmap())) {
        return Optional.of(chunks.read(node, previousBitmap()));
      }
    } catch (IOException failed) {
      report(failed);
    }
    return Optional.empty();
  }
}
