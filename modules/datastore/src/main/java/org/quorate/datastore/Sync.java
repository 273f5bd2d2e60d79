package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.ByteSize;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Plural;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/**
 * Copies backups to another datastore as they are stored, so it needs no key. Each copy is an
 * ordinary writer of the target: it appears completely or not at all, and a repeated sync reuses
 * the chunks of an interrupted one. A backup is identified by its manifest: if another has its name
 * in the target, the copy gets the next free second.
 */
public final class Sync {
  /** In the target: {@code SOURCE/UUID} for each backup of a source that it has received. */
  static final String RECEIVED = ".synced";

  /** An annotation: the identities of the datastores through which a copy came. */
  static final String ORIGIN = "origin";

  /** Protection and the verified checksums belong to one copy; a restore's checks to all. */
  private static final List<String> ANNOTATIONS =
      List.of(
          "notes",
          "log",
          BootTest.ANNOTATION,
          StoredBackup.SUSPECT,
          StoredBackup.OWNER,
          Verification.RESTORE_CHECK);

  /**
   * @param time of the end, in seconds since 1970
   * @param skipped the selected backups that the target has or once had
   * @param bytes of the chunks that were added to the target
   */
  public record Result(
      long time, List<String> copied, int skipped, long bytes, List<BackupFailure> failed) {}

  private final Datastore from;
  private final Datastore to;
  private final Progress progress;
  private final BlobCodec codec;
  private final Path received;

  /** The target's damaged chunks that this run has not replaced. */
  private final Set<ContentDigest> damaged;

  /** Grows with each chunk that is copied. */
  private long bytes;

  private Sync(Datastore from, Datastore to, Consumer<String> log, BlobCodec codec)
      throws IOException {
    this.from = from;
    this.to = to;
    this.codec = codec;
    progress = new Progress(log);
    received =
        Directories.ensure(
            Directories.ensure(to.root().resolve(RECEIVED)).resolve(from.identity()));
    damaged = to.chunks().damaged();
  }

  /**
   * Goes on after a backup that fails, unless a datastore is full or gone. It also replaces the
   * chunks that a verification of the target has found damaged.
   *
   * @param again whether to copy backups that were removed from the target
   */
  public static Result run(
      Datastore from, Datastore to, Predicate<BackupId> filter, boolean again, Consumer<String> log)
      throws IOException {
    if (from.isForeign()) {
      throw new InvalidInput(
          Message.of(
              "datastore.sync-foreign",
              "cannot sync from '{path}', which was not created by Quorate: restore its backups instead",
              from.root()));
    }
    if (from.identity().equals(to.identity())) {
      throw new InvalidInput(
          Message.of(
              "datastore.sync-same",
              "'{source}' and '{target}' are the same datastore: choose another target. If it is a copy, write a new UUID to its file '.quorate-datastore'",
              from.root(),
              to.root()));
    }
    try (BlobCodec codec = new BlobCodec(from.key())) {
      Result result = new Sync(from, to, log, codec).copyAll(filter, again);
      to.saveResult(job(from), result, log);
      return result;
    } catch (IOException failed) {
      throw FreeSpace.explained(to.root(), failed);
    }
  }

  public static Optional<Result> last(Datastore from, Datastore to) throws IOException {
    return to.jobRecord(job(from), Result.class);
  }

  private static String job(Datastore from) throws IOException {
    return "sync-" + from.identity();
  }

  private Result copyAll(Predicate<BackupId> filter, boolean again) throws IOException {
    List<String> copied = new ArrayList<>();
    List<BackupFailure> failed = new ArrayList<>();
    int skipped = 0;
    Set<String> obsolete = new HashSet<>(Directories.names(received));
    boolean repairing = !damaged.isEmpty();
    for (BackupId id : from.list()) {
      Progress.checkInterrupt();
      boolean selected = filter.test(id);
      try {
        StoredBackup backup = StoredBackup.read(from, id);
        obsolete.remove(backup.manifest().uuid());
        if (selected && transfer(backup, again)) {
          copied.add(id.toString());
        } else if (selected) {
          skipped++;
        }
      } catch (IOException failure) {
        Progress.checkInterrupt();
        to.requirePresent();
        if (FreeSpace.isExhausted(failure)) {
          throw failure;
        }
        obsolete.clear(); // one of them may be this backup's
        if (from.list(id.type(), id.id()).contains(id) && selected) {
          progress.line(id + ": not copied: " + ErrorText.describe(failure));
          failed.add(new BackupFailure(id.toString(), ErrorText.message(failure)));
        }
      }
    }
    obsolete.removeIf(name -> !Directories.isUuid(name));
    if (!obsolete.isEmpty() && !from.unaccounted().isEmpty()) {
      obsolete.clear(); // their backups may only be out of their places
    }
    for (String uuid : obsolete) {
      Files.deleteIfExists(received.resolve(uuid));
    }
    if (repairing && to.chunks().damaged().isEmpty()) {
      progress.line("replaced the target's damaged chunks: verify it again");
    }
    progress.line(
        "copied %s (%s), skipped %d, %d failed"
            .formatted(
                Plural.of(copied.size(), "backup"), ByteSize.text(bytes), skipped, failed.size()));
    return new Result(Instant.now().getEpochSecond(), copied, skipped, bytes, failed);
  }

  /** Whether the backup was copied. */
  private boolean transfer(StoredBackup backup, boolean again) throws IOException {
    Path receipt = received.resolve(backup.manifest().uuid());
    boolean known = Directories.exists(receipt);
    boolean copied = false;
    Optional<BackupId> existing = backup.nameIn(to);
    if (existing.isPresent()) {
      complete(backup, existing.get());
    } else {
      String origin = from.annotation(backup.id(), ORIGIN).orElse("");
      if (!again && (known || origin.contains(to.identity()))) {
        if (to.contains(backup.id())) {
          var notOurDamagedCopy = StoredBackup.read(to, backup.id());
        }
        return false;
      }
      copied = copy(backup, origin + from.identity() + "\n");
    }
    if (!known) {
      Directories.mark(receipt);
    }
    return copied;
  }

  /** False if another sync was faster. */
  private boolean copy(StoredBackup backup, String origin) throws IOException {
    if (to.key().isPresent() && !backup.manifest().encrypted()) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.sync-plain",
              "it is not encrypted, and the target has a key: a sync does not encrypt, so give the source that key"));
    }
    if (backup.hasCurrentKey()) {
      backup.requireKey();
    }
    try (BackupWriter writer = to.begin()) {
      for (Manifest.Entry file : backup.manifest().files()) {
        String name = file.filename();
        if (ChunkIndex.isIndexName(name)) {
          ChunkIndex index = backup.index(name);
          copyChunks(backup, index, writer);
          writer.addIndex(name, index);
        } else {
          writer.add(file, List.of(backup.encodedBlob(name, codec)));
        }
      }
      for (String name : ANNOTATIONS) {
        Optional<String> text = from.annotation(backup.id(), name);
        if (text.isPresent()) {
          writer.annotate(name, text.get());
        }
      }
      writer.annotate(ORIGIN, origin);
      return commit(backup, writer);
    }
  }

  private boolean commit(StoredBackup backup, BackupWriter writer) throws IOException {
    for (BackupId name = backup.id(); backup.nameIn(to).isEmpty(); name = name.nextSecond()) {
      if (!name.mayNameCopyOf(backup.manifest())) {
        throw new ExplainedIOException(
            Message.of(
                "datastore.sync-conflict",
                "the target has different backups of that name and of each second in the next minute: remove one of them"));
      }
      if (writer.commitAs(name, backup.manifest())) {
        progress.line(
            "%s: copied%s, %s new"
                .formatted(
                    backup.id(),
                    name.equals(backup.id()) ? "" : " as " + name + " because its name is taken",
                    ByteSize.text(writer.storedBytes())));
        return true;
      }
    }
    return false;
  }

  private void copyChunks(StoredBackup backup, ChunkIndex index, BackupWriter writer)
      throws IOException {
    String what = backup.id().toString();
    for (int chunk = 0; chunk < index.count(); chunk++) {
      progress.step(what, chunk, index.count());
      ContentDigest digest = index.digest(chunk);
      if (!writer.reuse(digest)) {
        copyChunk(backup, digest, writer);
      }
      writer.flushAtCommit(digest);
    }
  }

  private void copyChunk(StoredBackup backup, ContentDigest digest, BackupWriter writer)
      throws IOException {
    ByteBuffer blob;
    try {
      blob = from.chunks().encoded(digest, codec, backup.hasCurrentKey());
    } catch (DamagedData damage) {
      Directories.attempt(() -> from.chunks().markDamaged(digest));
      throw damage;
    }
    writer.putEncoded(digest, blob);
    damaged.remove(digest);
    bytes += blob.remaining();
  }

  /** Gives an existing copy the annotations that it lacks, and replaces its damaged chunks. */
  private void complete(StoredBackup backup, BackupId copy) throws IOException {
    BackupId id = backup.id();
    for (String name : ANNOTATIONS) {
      Path file = to.directory(copy).resolve("." + name);
      Optional<String> text =
          Directories.exists(file) ? Optional.empty() : from.annotation(id, name);
      if (text.isPresent()) {
        Directories.replace(file, text.get());
      }
    }
    updateBootTest(id, copy);
    if (damaged.isEmpty()) {
      return;
    }
    try (BackupWriter writer = to.begin()) {
      for (String name : backup.indexNames()) {
        ChunkIndex index = backup.index(name);
        for (int chunk = 0; chunk < index.count(); chunk++) {
          if (damaged.contains(index.digest(chunk))) {
            copyChunk(backup, index.digest(chunk), writer);
          }
        }
      }
    }
  }

  /** A test may end, or be repeated, after the backup was copied. */
  private void updateBootTest(BackupId id, BackupId copy) throws IOException {
    Optional<BootTest> result =
        BootTest.read(from, id).filter(test -> test.state() != BootTest.State.NOT_TESTED);
    if (result.isPresent()
        && BootTest.read(to, copy)
            .filter(own ->
                own.state() != BootTest.State.NOT_TESTED && own.time() >= result.get().time())
            // A result that is dated in the future must not outlast every later test.
            .filter(own -> own.time() <= Instant.now().getEpochSecond())
            .isEmpty()) {
      result.get().write(to, copy);
    }
  }
}
