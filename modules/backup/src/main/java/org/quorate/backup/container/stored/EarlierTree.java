package org.quorate.backup.container.stored;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorate.backup.container.stored.CatalogEntry.Piece;
import org.quorate.container.rootfs.FileSource;
import org.quorate.container.rootfs.TreeFile;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StallGuard;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;

/** The previous backup or pass, from which one pass takes the content of unchanged files. */
final class EarlierTree implements AutoCloseable {
  // One chunk in a hundred is compared with the files, within these bounds.
  private static final int MIN_SAMPLE = 4;
  private static final int MAX_SAMPLE = 64;

  private final BackupWriter writer;
  private final StallGuard guard;
  private final IndexReader catalog;
  private final IndexReader data;
  private final DataChunks chunks;
  private final Instant settled;

  /** Follows the walk; set by its first file. */
  private @Nullable CatalogCursor cursor;

  // By chunk number. The first three are set by examine(), the last when the pass uses a chunk.
  private final BitSet wasteful = new BitSet();
  private final BitSet lost = new BitSet();
  private final BitSet sampled = new BitSet();
  private final BitSet kept = new BitSet();

  /**
   * @param settled a file with this or a later ctime may have changed again without a new one
   */
  EarlierTree(
      BackupWriter writer,
      StallGuard guard,
      ChunkIndex catalogIndex,
      ChunkIndex dataIndex,
      Instant settled) {
    this.guard = guard;
    this.writer = writer;
    this.settled = settled;
    catalog = writer.reader(catalogIndex, guard);
    data = writer.reader(dataIndex, guard);
    chunks = new DataChunks(data);
  }

  /** Checks another backup's whole catalog, and decides which chunks are reused and compared. */
  void examine(PassMeter meter) throws IOException, InterruptedException {
    markDamagedCatalogChunks();
    ChunkIndex index = data.index();
    long[] used = new long[index.count()];
    for (CatalogCursor all = new CatalogCursor(catalog, 0);
        all.current().isPresent();
        all.advance()) {
      meter.check();
      for (Piece piece : all.current().orElseThrow().pieces()) {
        used[chunks.number(piece)] += piece.length();
      }
    }
    for (int chunk = 0; chunk < used.length; chunk++) {
      meter.check();
      ContentDigest digest = index.digest(chunk);
      if (2 * used[chunk] < index.length(chunk)) {
        wasteful.set(chunk);
      } else if (!guard.call(() -> writer.reuse(digest))) {
        lost.set(chunk);
      }
    }
    int[] usable =
        IntStream.range(0, used.length)
            .filter(chunk -> !wasteful.get(chunk) && !lost.get(chunk))
            .toArray();
    int sample = Math.min(usable.length, Math.clamp(usable.length / 100, MIN_SAMPLE, MAX_SAMPLE));
    while (sampled.cardinality() < sample) {
      sampled.set(usable[ThreadLocalRandom.current().nextInt(usable.length)]);
    }
  }

  /** The new catalog would otherwise share them. */
  private void markDamagedCatalogChunks() throws IOException {
    for (int chunk = 0; chunk < catalog.index().count(); chunk++) {
      try {
        catalog.chunk(chunk);
      } catch (DamagedData damaged) {
        markDamaged(catalog.index().digest(chunk));
      }
    }
  }

  private void markDamaged(ContentDigest chunk) throws IOException {
    guard.run(() -> writer.markDamaged(chunk));
  }

  /** The file's earlier entry, if its content is the same. Call it in the order of the walk. */
  Optional<CatalogEntry> unchanged(TreeFile file, FileSource source) throws IOException {
    if (cursor == null) {
      cursor = new CatalogCursor(catalog, 0);
    }
    return cursor
        .advanceTo(file.path())
        .filter(old ->
            old.file().size() == file.size()
                && old.file().modified().equals(file.modified())
                && old.inode() == source.inode()
                && old.changed().equals(source.changed())
                && old.changed().isBefore(settled));
  }

  /**
   * The stored content, if the piece is in the sample. Ask this first: its chunk may prove to be
   * lost.
   */
  Optional<ByteBuffer> sample(Piece piece) throws IOException {
    int chunk = chunks.number(piece);
    try {
      return sampled.get(chunk) ? Optional.of(chunks.read(piece)) : Optional.empty();
    } catch (DamagedData damaged) {
      markDamaged(piece.chunk());
      sampled.clear(chunk);
      lost.set(chunk);
      if (kept.get(chunk)) {
        throw damaged;
      }
      return Optional.empty();
    }
  }

  /** Makes the piece's chunk a part of the new tree; false if the piece has to be read again. */
  boolean keep(Piece piece, CatalogWriter into) throws DamagedData {
    int chunk = chunks.number(piece);
    if (wasteful.get(chunk) || lost.get(chunk)) {
      return false;
    }
    if (!kept.get(chunk)) {
      kept.set(chunk);
      into.keep(piece.chunk(), data.index().length(chunk));
    }
    return true;
  }

  /** Whether a missing or damaged chunk begins or ends at this offset. */
  boolean isEdgeOfLost(Piece piece, int offset) throws DamagedData {
    int chunk = chunks.number(piece);
    return lost.get(chunk) && (offset == 0 || offset == data.index().length(chunk));
  }

  int lostChunks() {
    return lost.cardinality();
  }

  @Override
  public void close() {
    catalog.close();
    data.close();
  }
}
