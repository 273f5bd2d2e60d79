package org.quorate.backup.vm.chunks;

import java.io.IOException;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.quorate.blocks.ChunkBitmaps;
import org.quorate.blocks.CopyProgress;
import org.quorate.blocks.StreamedCopy;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.model.Plural;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;

/** Makes one disk's index from the chunks that it reads and from the previous index. Used once. */
final class DiskBackup {
  /** The unchanged chunks that each backup compares: a tenth of them, up to this number. */
  private static final int MAX_SAMPLE = 8;

  private static final int SAMPLE_DIVISOR = 10;

  /** The chunks that a worker looks up at a time. */
  private static final int LOOKUPS = 256;

  /** The previous index, which is updated in place, and the chunks believed to be unchanged. */
  record Base(ChunkIndex index, BitSet clean) {}

  /** Records a mismatch durably. */
  interface MismatchListener {
    void found() throws IOException;
  }

  private final ChunkedBackup.Disk disk;
  private final DatastoreWorkers workers;
  private final BackupWriter writer;
  private final Optional<Base> base;
  private final long bytesPerSecond;
  private final MismatchListener listener;
  private final Progress progress;
  private final int count;
  private final ChunkIndex.Fixed index;

  /** The chunks that have not been read. */
  private final BitSet unread = new BitSet();

  /** Set by a worker when a clean chunk differs from the previous backup. */
  private final AtomicBoolean mismatch = new AtomicBoolean();

  DiskBackup(
      ChunkedBackup.Disk disk,
      DatastoreWorkers workers,
      BackupWriter writer,
      Optional<Base> base,
      long bytesPerSecond,
      MismatchListener listener,
      Progress progress) {
    this.disk = disk;
    this.workers = workers;
    this.writer = writer;
    this.base = base;
    this.bytesPerSecond = bytesPerSecond;
    this.listener = listener;
    this.progress = progress;
    this.count = ChunkBitmaps.count(disk.bytes());
    this.index =
        base.map(from -> ChunkIndex.Fixed.updating(from.index()))
            .orElseGet(() -> new ChunkIndex.Fixed(disk.bytes(), ChunkIndex.CHUNK_BYTES));
    unread.set(0, count);
  }

  boolean hasMismatch() {
    return mismatch.get();
  }

  /** Reads nothing but a sample. */
  void readSample() throws IOException, InterruptedException {
    read(sample(base.orElseThrow().clean()), percent -> {});
  }

  /** Reads the changed chunks, those that the datastore has lost, and a sample of the others. */
  void readChanges() throws IOException, InterruptedException {
    Base from = base.orElseThrow();
    BitSet reused = reuse(from);
    BitSet sample = sample(reused);
    int clean = from.clean().cardinality();
    progress.line(
        "%s: incremental: %d of %s changed; comparing a sample of %d"
            .formatted(disk.key(), count - clean, Plural.of(count, "chunk"), sample.cardinality()));
    if (reused.cardinality() < clean) {
      progress.line(
          disk.key()
              + ": chunks that are missing or damaged in the datastore and are read again: "
              + (clean - reused.cardinality()));
    }
    BitSet wanted = unread.get(0, count);
    wanted.andNot(reused);
    wanted.or(sample);
    read(wanted, CopyProgress.percent(disk.key(), progress));
  }

  void readRest(String reason) throws IOException, InterruptedException {
    progress.line(disk.key() + ": reading the whole disk: " + reason);
    read(unread.get(0, count), CopyProgress.percent(disk.key(), progress));
  }

  ChunkIndex index() {
    return index.build();
  }

  long readBytes() {
    long padding =
        count == 0 || unread.get(count - 1)
            ? 0
            : (long) count * ChunkIndex.CHUNK_BYTES - disk.bytes();
    return (long) (count - unread.cardinality()) * ChunkIndex.CHUNK_BYTES - padding;
  }

  /** The clean chunks that the datastore still has. */
  private BitSet reuse(Base from) throws IOException, InterruptedException {
    BitSet reused = new BitSet();
    for (int first = 0; first < count; first += LOOKUPS) {
      int[] chunks = IntStream.range(first, first + LOOKUPS).filter(from.clean()::get).toArray();
      workers.submit(() -> {
        Set<ContentDigest> present = new HashSet<>();
        for (int chunk : chunks) {
          ContentDigest digest = from.index().digest(chunk);
          if (present.contains(digest) || writer.reuse(digest)) {
            present.add(digest);
            synchronized (reused) {
              reused.set(chunk);
            }
          }
        }
      });
      workers.awaitBacklog(DatastoreWorkers.THREADS);
    }
    workers.awaitBacklog(0);
    return reused;
  }

  private static BitSet sample(BitSet chunks) {
    int all = chunks.cardinality();
    BitSet sample = new BitSet();
    if (all > 0) {
      ThreadLocalRandom.current()
          .ints(0, chunks.length())
          .filter(chunks::get)
          .distinct()
          .limit(Math.min(MAX_SAMPLE, Math.ceilDiv(all, SAMPLE_DIVISOR)))
          .forEach(sample::set);
    }
    return sample;
  }

  private void read(BitSet missing, IntConsumer percent) throws IOException, InterruptedException {
    unread.andNot(missing);
    long total = missing.cardinality();
    while (!missing.isEmpty()) {
      long left = missing.cardinality();
      ChunkReceiver receiver =
          new ChunkReceiver(workers, writer, disk.bytes(), missing, this::stored);
      try {
        StreamedCopy.chunks(
            new ChunkBitmaps(disk.blocks()),
            disk.node(),
            missing,
            bytesPerSecond,
            receiver,
            ofJob -> {
              percent.accept((int) (((total - left) * 100 + left * ofJob) / total));
              receiver.awaitNextPoll();
            });
        if (!missing.isEmpty()) {
          throw new IOException("QEMU has not sent chunk " + missing.nextSetBit(0));
        }
      } catch (IOException failed) {
        if (!receiver.endedByCongestion()) {
          throw new IOException(
              "cannot back up " + disk.key() + ": " + ErrorText.describe(failed), failed);
        }
        if (left == total) {
          progress.line(disk.key() + ": waiting for the datastore, which is slow");
        }
      }
      workers.awaitBacklog(0);
    }
  }

  private void stored(ContentDigest digest, int chunk) {
    if (base.filter(from -> from.clean().get(chunk) && !from.index().digest(chunk).equals(digest))
            .isPresent()
        && !mismatch.getAndSet(true)) {
      try {
        listener.found(); // now, because the rest may take hours, and fail
      } catch (IOException repeatedAfterTheReading) {
        progress.line(disk.key() + ": " + ErrorText.describe(repeatedAfterTheReading));
      }
    }
    index.set(chunk, digest);
  }
}
