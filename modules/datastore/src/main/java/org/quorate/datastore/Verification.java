package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.ByteSize;
import org.quorate.model.Message;
import org.quorate.model.Plural;
import org.quorate.model.io.ErrorText;

/**
 * Reads backups and records whether they are intact. Each chunk is read once. A damaged one marks
 * every backup that uses it, and the next backup that has its content writes it again. Nothing is
 * recorded in a read-only datastore.
 */
public final class Verification {
  private static final String JOB = "verify";
  private static final String ANNOTATION = "verification";

  /**
   * The result of the {@link RestoreCheck}. It has its own file, because a node with an earlier
   * version replaces {@link #ANNOTATION} after it has compared only the checksums.
   */
  static final String RESTORE_CHECK = "restore-check";

  /** Beyond these, a damaged chunk is reported without its cause, to limit the memory. */
  private static final int CAUSES_MAX = 1000;

  /** What is known about a backup. */
  public enum State {
    OK,
    /** Its storage lacks its key, so it was not authenticated, and only CRCs were checked. */
    CHECKSUMS_ONLY,
    DAMAGED
  }

  /**
   * @param time in seconds since 1970
   * @param reason empty if the state is {@link State#OK}
   */
  public record Status(State state, long time, Message reason) {
    public Status {
      Objects.requireNonNull(state);
      Objects.requireNonNull(reason);
    }
  }

  /**
   * @param time of the end, in seconds since 1970
   * @param bytes as stored
   * @param damaged also backups that were not asked for, if they share a damaged chunk
   * @param unreadable backups with I/O errors, whose status remains as it was
   */
  public record Result(
      long time,
      int backups,
      int checksumsOnly,
      long chunks,
      long bytes,
      long damagedChunks,
      List<BackupFailure> damaged,
      List<BackupFailure> unreadable) {
    public boolean ok() {
      return damaged.isEmpty() && unreadable.isEmpty();
    }
  }

  private final Datastore store;
  private final Progress progress;
  private final BlobCodec codec;
  private final RestoreCheck.OfStored restoreCheck;
  private final boolean writable;

  /** The chunks that had a marker at the start, or have got one for an I/O error. */
  private final Set<ContentDigest> marked;

  // What this run has found so far.
  private final DigestSet decoded = new DigestSet();
  private final DigestSet checksummed = new DigestSet();
  private final DigestSet bad = new DigestSet();
  private final Map<ContentDigest, Message> causes = new HashMap<>();
  private final Map<BackupId, Message> damaged = new TreeMap<>();
  private final Map<BackupId, Message> unreadable = new TreeMap<>();
  private int checksumsOnly;
  private long chunks;
  private long bytes;
  private long damagedChunks;

  /** Set once a damaged chunk could not be given a marker. */
  private boolean unmarked;

  private Verification(
      Datastore store, RestoreCheck.OfStored restoreCheck, Progress progress, BlobCodec codec)
      throws IOException {
    this.restoreCheck = restoreCheck;
    this.store = store;
    this.progress = progress;
    this.codec = codec;
    writable = !store.isReadOnly();
    marked = writable ? store.chunks().damaged() : new HashSet<>();
  }

  /** Verifies all backups, and stores the result for {@link #last}. */
  public static Result all(Datastore store, RestoreCheck.OfStored check, Consumer<String> log)
      throws IOException {
    Result result = run(store, store.list(), check, log);
    if (!store.isForeign()) {
      store.saveResult(JOB, result, log);
    }
    return result;
  }

  public static Result of(
      Datastore store, List<BackupId> backups, RestoreCheck.OfStored check, Consumer<String> log)
      throws IOException {
    for (BackupId id : backups) {
      store.require(id);
    }
    return run(store, backups, check, log);
  }

  /** For backups that are no guest's, and thus have nothing to check but their data. */
  static Result all(Datastore store, Consumer<String> log) throws IOException {
    return all(store, _ -> {}, log);
  }

  static Result of(Datastore store, List<BackupId> backups, Consumer<String> log)
      throws IOException {
    return of(store, backups, _ -> {}, log);
  }

  public static Optional<Result> last(Datastore store) throws IOException {
    return store.jobRecord(JOB, Result.class);
  }

  /**
   * Empty if the backup was never verified, or passed a verification without a restore's checks.
   */
  public static Optional<Status> status(Datastore store, BackupId id) throws IOException {
    Optional<Status> data = recorded(store, id, ANNOTATION);
    if (data.filter(known -> known.state() == State.DAMAGED).isPresent()) {
      return data;
    }
    Optional<Status> check = recorded(store, id, RESTORE_CHECK);
    return check
        .filter(known -> known.state() == State.DAMAGED)
        .or(() -> data.filter(known -> known.state() != State.OK || check.isPresent()));
  }

  private static Optional<Status> recorded(Datastore store, BackupId id, String annotation)
      throws IOException {
    return store.annotation(id, annotation).flatMap(text -> JsonRecords.parse(text, Status.class));
  }

  /**
   * Runs only the checks of a restore. A failure marks the backup as damaged, if the datastore is
   * writable.
   *
   * @throws DamagedData if they fail; a missing key is no damage
   */
  public static void requireRestorable(StoredBackup backup, RestoreCheck.OfStored check)
      throws IOException {
    var authenticated = backup.requireKey();
    try {
      RestoreCheck.require(() -> check.run(BackupContents.of(backup)));
    } catch (DamagedData damage) {
      Directories.attempt(() -> {
        if (!backup.store().isReadOnly()) {
          saveStatus(backup.store(), backup.id(), RESTORE_CHECK, State.DAMAGED, damage.message());
        }
      });
      throw damage;
    }
  }

  /**
   * Marks a chunk that a reader found damaged, and its backup, if the datastore is writable. The
   * chunk's other users are left to {@link #markOtherUsers}, because a guest may be waiting for the
   * read.
   */
  static void recordDamage(Datastore store, BackupId id, ContentDigest chunk, DamagedData damage) {
    Directories.attempt(() -> {
      if (store.isForeign() || !store.contains(id)) {
        return;
      }
      if (!store.chunks().isMarked(chunk)) {
        store.chunks().markDamaged(chunk);
      }
      if (!isDamaged(store, id)) {
        saveStatus(store, id, ANNOTATION, State.DAMAGED, damage.message());
      }
      store.chunks().markPending(chunk);
    });
  }

  /**
   * Marks the backups that share a chunk which a reader has found damaged since the last call. It
   * reads only indexes, and needs no key.
   */
  public static void markOtherUsers(Datastore store) throws IOException {
    List<ContentDigest> found = new ArrayList<>();
    for (ContentDigest chunk : store.chunks().damaged()) {
      if (store.chunks().isPending(chunk)) {
        found.add(chunk);
      }
    }
    if (found.isEmpty()) {
      return;
    }
    try (BlobCodec codec = new BlobCodec(store.key())) {
      Verification run = new Verification(store, _ -> {}, new Progress(_ -> {}), codec);
      found.forEach(run.bad::add);
      for (BackupId id : store.list()) {
        if (!isDamaged(store, id)) {
          run.examine(id, () -> run.requireNoBadChunk(StoredBackup.read(store, id)));
        }
      }
      if (run.unreadable.isEmpty()) {
        for (ContentDigest chunk : found) {
          store.chunks().clearPending(chunk);
        }
      }
    }
  }

  private static boolean isDamaged(Datastore store, BackupId id) throws IOException {
    return status(store, id).filter(known -> known.state() == State.DAMAGED).isPresent();
  }

  /** Skips the backups that are removed meanwhile. */
  private static Result run(
      Datastore store, List<BackupId> backups, RestoreCheck.OfStored check, Consumer<String> log)
      throws IOException {
    try (BlobCodec codec = new BlobCodec(store.key())) {
      return new Verification(store, check, new Progress(log), codec).verify(backups);
    }
  }

  private Result verify(List<BackupId> backups) throws IOException {
    for (BackupId id : backups) {
      examine(id, () -> check(StoredBackup.read(store, id)));
    }
    if (damagedChunks > 0) {
      for (BackupId id : store.list()) {
        if (!damaged.containsKey(id)) {
          examine(id, () -> requireNoBadChunk(StoredBackup.read(store, id)));
        }
      }
    }
    progress.line(
        "read %s (%s) of %s: %s, %d unreadable"
            .formatted(
                Plural.of(chunks, "chunk"),
                ByteSize.text(bytes),
                Plural.of(backups.size(), "backup"),
                Plural.of(damaged.size(), "damaged backup"),
                unreadable.size()));
    return new Result(
        Instant.now().getEpochSecond(),
        backups.size(),
        checksumsOnly,
        chunks,
        bytes,
        damagedChunks,
        failures(damaged),
        failures(unreadable));
  }

  private void examine(BackupId id, Directories.Action check) throws IOException {
    try {
      check.run();
    } catch (IOException failed) {
      Progress.checkInterrupt();
      if (!store.list(id.type(), id.id()).contains(id)) {
        progress.line(id + ": removed meanwhile");
      } else if (failed instanceof DamagedData damage) {
        unreadable.remove(id);
        damaged.put(id, damage.message());
        record(id, State.DAMAGED, damage.message());
      } else {
        unreadable.put(id, ErrorText.message(failed));
        progress.line(id + ": not verified: " + ErrorText.describe(failed));
      }
    }
  }

  /** Goes on after a failure, so that the next backup replaces all damaged chunks. */
  private void check(StoredBackup backup) throws IOException {
    boolean decode = backup.hasCurrentKey();
    if (decode) {
      backup.requireKey();
    }
    IOException failure = null;
    for (Manifest.Entry file : backup.manifest().files()) {
      try {
        if (ChunkIndex.isIndexName(file.filename())) {
          checkChunks(backup, file.filename(), decode);
        } else {
          backup.encodedBlob(file.filename(), codec);
        }
      } catch (IOException failed) {
        failure = worse(failure, failed);
      }
    }
    if (failure != null) {
      throw failure;
    }
    if (decode) {
      requireRestorable(backup, restoreCheck);
      record(backup.id(), State.OK, Message.EMPTY);
      return;
    }
    checksumsOnly++;
    record(
        backup.id(),
        State.CHECKSUMS_ONLY,
        Message.of(
            "datastore.checksums-only",
            "only CRC checksums were verified, because the backup was not written with its storage's key"));
  }

  private IOException worse(@Nullable IOException first, IOException next) throws IOException {
    Progress.checkInterrupt();
    store.requirePresent();
    return first == null || (next instanceof DamagedData && !(first instanceof DamagedData))
        ? next
        : first;
  }

  private void checkChunks(StoredBackup backup, String name, boolean decode) throws IOException {
    ChunkIndex index = backup.index(name);
    String what = backup.id() + ": " + name;
    IOException failure = null;
    for (int chunk = 0; chunk < index.count(); chunk++) {
      progress.step(what, chunk, index.count());
      try {
        checkChunk(backup.id(), index.digest(chunk), decode);
      } catch (IOException failed) {
        failure = worse(failure, failed);
        if (!store.contains(backup.id())) {
          break;
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void checkChunk(BackupId user, ContentDigest digest, boolean decode) throws IOException {
    requireNotBad(digest);
    DigestSet good = decode ? decoded : checksummed;
    if (good.contains(digest)) {
      return;
    }
    try {
      chunks++;
      bytes += store.chunks().encoded(digest, codec, decode).remaining();
    } catch (DamagedData damage) {
      // A removed backup's chunk may have been collected, and written again for another.
      if (store.contains(user)) {
        foundBad(digest, damage);
      }
      throw damage;
    } catch (IOException unreadable) {
      // A bad sector, or a wrong checksum on ZFS or Btrfs: backups must not keep reusing the file.
      // Without the key, the marker would count as damage, and could not be refuted.
      Progress.checkInterrupt();
      if (writable && decode && marked.add(digest)) {
        Directories.attempt(() -> store.chunks().markDamaged(digest));
      }
      throw unreadable;
    }
    good.add(digest);
    if (marked.remove(digest)) {
      store.chunks().clearIfIntact(digest, codec);
    }
  }

  private void foundBad(ContentDigest digest, DamagedData damage) throws IOException {
    bad.add(digest);
    if (damagedChunks++ < CAUSES_MAX) {
      causes.put(digest, damage.message());
      progress.line(damage.message().text());
    }
    try {
      unmarked |= writable && !store.chunks().markDamaged(digest);
    } catch (IOException failed) {
      if (!unmarked) {
        progress.line("cannot mark damaged chunks: " + ErrorText.describe(failed));
      }
      unmarked = true;
    }
  }

  private void requireNoBadChunk(StoredBackup backup) throws IOException {
    for (String name : backup.indexNames()) {
      ChunkIndex index = backup.index(name);
      for (int chunk = 0; chunk < index.count(); chunk++) {
        requireNotBad(index.digest(chunk));
      }
    }
  }

  private void requireNotBad(ContentDigest digest) throws IOException {
    if (bad.contains(digest) && !isRewritten(digest)) {
      Message cause = causes.get(digest);
      throw new DamagedData(
          cause != null
              ? cause
              : Message.of(
                  "datastore.bad-chunk",
                  "'{file}' is damaged or missing",
                  store.chunkFile(digest)));
    }
  }

  /** Whether a backup has replaced the chunk during this run. */
  private boolean isRewritten(ContentDigest digest) throws IOException {
    return writable
        && !unmarked
        && !store.chunks().isMarked(digest)
        && store.chunks().isInPlace(digest, codec, true);
  }

  private void record(BackupId id, State state, Message reason) throws IOException {
    progress.line(id + ": " + (reason.isEmpty() ? "OK" : reason));
    if (!writable) {
      return;
    }
    try {
      saveStatus(store, id, ANNOTATION, state, reason);
      if (state == State.OK
          && recorded(store, id, RESTORE_CHECK).filter(known -> known.state() == state).isEmpty()) {
        saveStatus(store, id, RESTORE_CHECK, state, reason);
      }
    } catch (IOException failed) {
      progress.line(id + ": cannot store its status: " + ErrorText.describe(failed));
    }
  }

  private static void saveStatus(
      Datastore store, BackupId id, String annotation, State state, Message reason)
      throws IOException {
    Path file = store.directory(id).resolve("." + annotation);
    String json = JsonRecords.encode(new Status(state, Instant.now().getEpochSecond(), reason));
    try {
      Directories.replace(file, json);
    } catch (IOException failed) {
      Directories.attempt(() -> Files.deleteIfExists(file)); // the old status must not stand
      throw failed;
    }
  }

  private static List<BackupFailure> failures(Map<BackupId, Message> reasons) {
    return reasons.entrySet().stream()
        .map(entry -> new BackupFailure(entry.getKey().toString(), entry.getValue()))
        .toList();
  }
}
