package org.quorate.offsite.store.history;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.stream.ImageBlocks;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.model.Quoted;

/**
 * Appends the blocks of one sync to the logs of its disks. One thread at a time may use it, and
 * after a failure only close it.
 */
public final class Appender implements Closeable {
  private final ReplicaHistory history;
  private final List<StoredPoint.Disk> disks;
  private final Map<String, Disk> byKey = new LinkedHashMap<>();

  /** The last appender before this one, unless it has completed its point. */
  private final Optional<ReplicaManifest.Incoming> interrupted;

  /** One disk, and its content when the sync began. */
  public final class Disk {
    private final StoredPoint.Disk disk;
    private final List<Segment> start;
    private final Optional<String> base;
    private final BitSet delivered;
    private final SegmentWriter writer = history.writer();

    /** Built when it is first needed, which it is not with a dirty bitmap. */
    private @Nullable DigestTable digests;

    private Disk(StoredPoint.Disk disk) throws IOException {
      this.disk = disk;
      DiskLog log = history.manifest().log(disk.log());
      start = log.segments();
      Optional<StoredPoint> point =
          history.manifest().newest().filter(one -> one.disk(log).filter(this::isBase).isPresent());
      base = point.map(StoredPoint::id);
      long above = point.map(StoredPoint::sequence).orElse(Long.MAX_VALUE);
      delivered = history.blocks().touched(log.between(above, Long.MAX_VALUE)).get(0, blocks());
    }

    private boolean isBase(StoredPoint.Disk earlier) {
      return earlier.identity().equals(disk.identity()) && earlier.bytes() <= disk.bytes();
    }

    private int blocks() {
      return ImageBlocks.count(disk.bytes());
    }

    public Optional<String> base() {
      return base;
    }

    public BitSet delivered() {
      return (BitSet) delivered.clone();
    }

    public Optional<String> resumed() {
      return interrupted
          .filter(last -> last.logs().contains(disk.log()))
          .map(ReplicaManifest.Incoming::point);
    }

    public byte[] digests(int first, int count) throws IOException {
      requireInside(first, count);
      if (digests == null) {
        digests = DigestTable.of(history.blocks(), start, disk.bytes());
      }
      return digests.read(first, count);
    }

    public void write(int block, ByteBuffer data) throws IOException {
      requireInside(block, 1);
      if (data.remaining() != ImageBlocks.length(block, disk.bytes())) {
        throw new IOException("received a block of the wrong length for " + disk.key());
      }
      if (ImageBlocks.isZero(data)) {
        writer.zero(block, 1);
      } else {
        writer.write(block, data, ByteBuffer.wrap(ImageBlocks.digest(data)));
      }
      keepIfFull();
    }

    public void zero(int first, int count) throws IOException {
      requireInside(first, count);
      if (count > 0) {
        writer.zero(first, count);
        keepIfFull();
      }
    }

    private void requireInside(int first, int count) throws IOException {
      if (first < 0 || count < 0 || first > blocks() - count) {
        throw new IOException("received a block outside the disk " + disk.key());
      }
    }

    private void keepIfFull() throws IOException {
      if (writer.isFull()) {
        history.commit(seal(history.manifest()));
      }
    }

    private ReplicaManifest seal(ReplicaManifest manifest) throws IOException {
      return writer.isEmpty()
          ? manifest
          : manifest.with(manifest.log(disk.log()).plus(writer.seal(manifest.sequence())));
    }
  }

  /**
   * Begins a sync. Each disk continues the log of its identity, or else that of its option.
   *
   * @param wanted their {@code log} is ignored
   */
  public Appender(ReplicaHistory history, String point, List<StoredPoint.Disk> wanted)
      throws IOException {
    this.history = history;
    interrupted = Optional.ofNullable(history.manifest().incoming());
    Map<String, DiskLog> logs = match(history.manifest(), wanted);
    ReplicaManifest next =
        history
            .manifest()
            .receiving(
                new ReplicaManifest.Incoming(
                    point, logs.values().stream().map(DiskLog::id).toList()));
    List<StoredPoint.Disk> matched = new ArrayList<>();
    for (StoredPoint.Disk disk : wanted) {
      DiskLog log = Objects.requireNonNull(logs.get(disk.key()));
      if (disk.bytes() < log.bytes()) {
        log = log.plus(zerosBeyond(disk.bytes(), log.bytes(), next.sequence()));
      }
      next = next.with(log.named(disk.key(), disk.identity(), disk.bytes()));
      matched.add(
          new StoredPoint.Disk(
              disk.key(), disk.identity(), disk.bytes(), log.id(), disk.storage(), disk.format()));
    }
    history.commit(Compaction.trimmed(next));
    disks = List.copyOf(matched);
    for (StoredPoint.Disk disk : disks) {
      byKey.put(disk.key(), new Disk(disk));
    }
  }

  private static Map<String, DiskLog> match(
      ReplicaManifest manifest, List<StoredPoint.Disk> wanted) {
    List<DiskLog> free = new ArrayList<>(manifest.logs().reversed());
    free.removeIf(DiskLog::damaged);
    Map<String, DiskLog> logs = new LinkedHashMap<>();
    for (StoredPoint.Disk disk : wanted) {
      take(free, log -> log.identity().equals(disk.identity()))
          .ifPresent(log -> logs.put(disk.key(), log));
    }
    for (StoredPoint.Disk disk : wanted) {
      logs.computeIfAbsent(
          disk.key(),
          key ->
              take(free, log -> log.key().equals(key))
                  .orElseGet(() ->
                      new DiskLog(ReplicaCatalogs.random(), key, "", 0, false, List.of(), null)));
    }
    return logs;
  }

  private static Optional<DiskLog> take(List<DiskLog> free, Predicate<DiskLog> wanted) {
    Optional<DiskLog> found = free.stream().filter(wanted).findFirst();
    found.ifPresent(free::remove);
    return found;
  }

  /** A disk that shrinks and grows again must not show its old end. */
  private Segment zerosBeyond(long bytes, long oldBytes, long sequence) throws IOException {
    int first = (int) (bytes / ImageBlocks.BLOCK_BYTES);
    try (SegmentWriter writer = history.writer()) {
      writer.zero(first, ImageBlocks.count(oldBytes) - first);
      return writer.seal(sequence);
    }
  }

  /** With their logs. */
  public List<StoredPoint.Disk> disks() {
    return disks;
  }

  public Disk disk(String key) {
    Disk disk = byKey.get(key);
    if (disk == null) {
      throw new IllegalArgumentException("the sync has no disk " + Quoted.of(key));
    }
    return disk;
  }

  /**
   * Makes all blocks durable, and returns the manifest that lists them, for the caller to commit.
   */
  public ReplicaManifest seal() throws IOException {
    ReplicaManifest next = history.manifest();
    for (Disk disk : byKey.values()) {
      next = disk.seal(next);
    }
    return next;
  }

  @Override
  public void close() throws IOException {
    for (Disk disk : byKey.values()) {
      try (SegmentWriter writer = disk.writer;
          DigestTable digests = disk.digests) {
        disk.digests = null;
      }
    }
  }
}
