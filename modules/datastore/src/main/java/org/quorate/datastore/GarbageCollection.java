package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.linux.process.Fsync;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.Plural;

/**
 * Deletes the chunks that no backup uses, without locks or clocks (design note 0027).
 *
 * <p>An unused chunk is first renamed to trash, which readers find and writers do not. A trash file
 * is deleted only after these steps, in this order: it got its name, the writers were listed, all
 * of them ended, and a new mark phase did not need it. No name is used twice, so a collection may
 * stall or die anywhere, and several may run at once.
 */
public final class GarbageCollection {
  private static final String JOB = "gc";

  /** {@code DIGEST}, or {@code DIGEST.GENERATION.NUMBER.trash}. */
  private static final Pattern ENTRY =
      Pattern.compile("([0-9a-f]{64})(?:\\.([0-9a-f-]{36})\\.\\d+\\.trash)?");

  private static final Pattern CHUNK_DIRECTORY = Pattern.compile("[0-9a-f]{4}");

  /**
   * @param time of the end, in seconds since 1970
   * @param logicalBytes of all backups, before deduplication and compression
   * @param chunks those in use, with their {@code bytes}
   * @param pendingChunks unused ones, which a run after the end of {@code waitingFor} deletes
   */
  public record Result(
      long time,
      int backups,
      long logicalBytes,
      long chunks,
      long bytes,
      long removedChunks,
      long removedBytes,
      long pendingChunks,
      long pendingBytes,
      List<RunningWriter> waitingFor) {}

  private static final class Count {
    long chunks;
    long bytes;

    void add(int sign, long size) {
      chunks += sign;
      bytes += sign * size;
    }

    @Override
    public String toString() {
      return Plural.of(chunks, "chunk") + " (" + ByteSize.text(bytes) + ")";
    }
  }

  /** A chunk's file, with its generation if it is trash. */
  private record Entry(Path file, ContentDigest digest, Optional<String> generation, long bytes) {}

  private final Datastore store;
  private final Progress progress;
  private final BlobCodec codec;
  private final String generation = UUID.randomUUID().toString();
  private final Count kept = new Count();
  private final Count removed = new Count();
  private final Count pending = new Count();

  /** The chunk directories that have trash of this generation. */
  private final Set<String> withTrash = new TreeSet<>();

  /** Numbers this generation's files. */
  private long renames;

  private GarbageCollection(Datastore store, Progress progress, BlobCodec codec) {
    this.store = store;
    this.progress = progress;
    this.codec = codec;
  }

  static boolean isChunkDirectory(String name) {
    return CHUNK_DIRECTORY.matcher(name).matches();
  }

  /** Needs no key. */
  public static Result run(Datastore store, Consumer<String> log) throws IOException {
    return run(store, log, misplaced -> log.accept(misplaced.text()));
  }

  /**
   * @param misplaced gets each backup and index that is not in its place, and keeps its chunks
   */
  public static Result run(Datastore store, Consumer<String> log, Consumer<Message> misplaced)
      throws IOException {
    store.requireWritable();
    store.requireCoherentMount();
    try (BlobCodec codec = new BlobCodec(Optional.empty())) {
      Result result = new GarbageCollection(store, new Progress(log), codec).collect(misplaced);
      FreeSpace.reserve(store.root());
      store.saveResult(JOB, result, log);
      return result;
    }
  }

  public static Optional<Result> last(Datastore store) throws IOException {
    return store.jobRecord(JOB, Result.class);
  }

  private Result collect(Consumer<Message> misplaced) throws IOException {
    Writers writers = new Writers(store);
    new Removals(store).finish();
    writers.clearDead();
    TrashGenerations earlier = TrashGenerations.read(store, writers);
    UsedChunks used = UsedChunks.mark(store, progress);
    progress.line("read the indexes of " + Plural.of(used.backups(), "backup"));
    used.misplaced().forEach(misplaced);
    sweep(used.digests(), earlier);
    earlier.forgetReleased();
    List<RunningWriter> running = writers.current();
    if (!withTrash.isEmpty() && running.isEmpty()) {
      used = UsedChunks.mark(store, progress);
      emptyTrash(used.digests());
    } else if (!withTrash.isEmpty()) {
      TrashGenerations.record(store, generation, running);
    }
    if (running.isEmpty()) {
      clearUnusedMarkers(used.digests());
    }
    progress.line("removed " + removed + "; " + kept + " are in use");
    List<RunningWriter> waitingFor = pending.chunks == 0 ? List.of() : running;
    if (pending.chunks > 0) {
      progress.line(pending + " are unused, and are left to a later run");
    }
    for (RunningWriter writer : waitingFor) {
      progress.line(
          "unfinished backup of host %s since %s: %s"
              .formatted(writer.host(), Instant.ofEpochSecond(writer.started()), writer.name()));
    }
    return new Result(
        Instant.now().getEpochSecond(),
        used.backups(),
        used.logicalBytes(),
        kept.chunks,
        kept.bytes,
        removed.chunks,
        removed.bytes,
        pending.chunks,
        pending.bytes,
        waitingFor);
  }

  private void sweep(DigestSet used, TrashGenerations earlier) throws IOException {
    List<String> directories =
        Directories.names(store.root().resolve(Datastore.CHUNKS)).stream()
            .filter(GarbageCollection::isChunkDirectory)
            .toList();
    int done = 0;
    for (String directory : directories) {
      progress.step("finding unused chunks", done++, directories.size());
      for (Entry entry : entries(directory)) {
        if (keep(entry, used)) {
          continue;
        }
        if (entry.generation().filter(earlier::isReleased).isPresent()) {
          delete(entry);
        } else if (entry.generation().filter(earlier::isRecorded).isPresent()) {
          pending.add(1, entry.bytes());
        } else {
          moveToTrash(directory, entry); // also the trash of an unfinished collection
        }
      }
    }
  }

  private void emptyTrash(DigestSet used) throws IOException {
    int done = 0;
    for (String directory : withTrash) {
      progress.step("deleting unused chunks", done++, withTrash.size());
      for (Entry entry : entries(directory)) {
        if (entry.generation().equals(Optional.of(generation))) {
          pending.add(-1, entry.bytes());
          if (!keep(entry, used)) {
            delete(entry);
          }
        }
      }
    }
  }

  /** Whether a backup needs this file, which then gets its own name back. */
  private boolean keep(Entry entry, DigestSet used) throws IOException {
    if (!used.contains(entry.digest())) {
      return false;
    }
    if (entry.generation().isPresent()) {
      if (store.chunks().isMarked(entry.digest())) {
        kept.add(1, entry.bytes());
        return true; // either copy may be the intact one, and readers try both
      }
      if (store.chunks().isInPlace(entry.digest(), codec, true)) {
        Fsync.syncName(entry.file()); // the writer of that copy may not have flushed it
        return false;
      }
      rename(entry.file(), store.chunkFile(entry.digest()));
    }
    kept.add(1, entry.bytes());
    return true;
  }

  private void moveToTrash(String directory, Entry entry) throws IOException {
    rename(
        entry.file(),
        entry
            .file()
            .resolveSibling(entry.digest() + "." + generation + "." + renames++ + ".trash"));
    withTrash.add(directory);
    pending.add(1, entry.bytes());
  }

  /** A file for whose new name there is no room is left to the next run. */
  private void rename(Path from, Path to) throws IOException {
    FreeSpace.withReserve(store.root(), () -> Directories.renameIfPresent(from, to));
  }

  private void delete(Entry entry) throws IOException {
    if (Files.deleteIfExists(entry.file())) {
      removed.add(1, entry.bytes());
    }
  }

  private void clearUnusedMarkers(DigestSet used) throws IOException {
    for (ContentDigest digest : store.chunks().damaged()) {
      if (!used.contains(digest) && !Directories.exists(store.chunkFile(digest))) {
        store.chunks().clearDamaged(digest);
      }
    }
  }

  /** Files with other names are not the datastore's, and stay. */
  private List<Entry> entries(String directory) throws IOException {
    Path path = store.root().resolve(Datastore.CHUNKS).resolve(directory);
    List<Entry> entries = new ArrayList<>();
    for (String name : Directories.names(path)) {
      Matcher parts = ENTRY.matcher(name);
      if (parts.matches() && name.startsWith(directory)) {
        Path file = path.resolve(name);
        ContentDigest digest = ContentDigest.of(HexFormat.of().parseHex(parts.group(1)));
        Directories.attributes(file)
            .filter(found -> !found.isDirectory())
            .ifPresent(found ->
                entries.add(
                    new Entry(file, digest, Optional.ofNullable(parts.group(2)), found.size())));
      }
    }
    return entries;
  }
}
