package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** Finds a datastore's chunks, and knows which of them are damaged. */
final class ChunkFiles {
  /** Has an empty file for each chunk that must be written again. */
  static final String DAMAGED = ".damaged";

  /** A garbage collection renames a chunk at most twice. */
  private static final int LOOKUPS_MAX = 16;

  /** The largest prime below a second's microseconds. */
  private static final int STAMP_MODULUS = 999_983;

  private final Datastore store;

  /** Reads and checks a chunk's file. */
  interface Reading {
    ByteBuffer from(Path file) throws IOException;
  }

  ChunkFiles(Datastore store) {
    this.store = store;
  }

  /** A chunk's content, after its digest was checked. */
  ByteBuffer content(ContentDigest digest, BlobCodec codec, int maxBytes) throws IOException {
    return read(digest, file -> checked(file, digest, codec, codec.read(file, maxBytes)));
  }

  /** A chunk as it is stored, after its CRC was checked, and its digest too if it is decoded. */
  ByteBuffer encoded(ContentDigest digest, BlobCodec codec, boolean decode) throws IOException {
    return read(
        digest,
        file -> {
          ByteBuffer blob = codec.load(file);
          if (decode) {
            checked(file, digest, codec, codec.decode(file, blob, BlobCodec.MAX_BYTES));
          } else if (isMarked(digest)) {
            throw DamagedData.checksum().in(file); // a CRC cannot refute the marker
          }
          return blob;
        });
  }

  private static ByteBuffer checked(
      Path file, ContentDigest digest, BlobCodec codec, ByteBuffer content) throws DamagedData {
    if (!codec.digest(content).equals(digest)) {
      throw DamagedData.checksum().in(file);
    }
    return content;
  }

  /** Falls back to the copies that a garbage collection has renamed. */
  private ByteBuffer read(ContentDigest digest, Reading reading) throws IOException {
    Path file = store.chunkFile(digest);
    String name = digest.toString();
    DamagedData damage = null;
    List<String> copies = List.of(name);
    for (int lookup = 0; lookup < LOOKUPS_MAX; lookup++) {
      boolean moved = false;
      for (String copy : copies) {
        try {
          return reading.from(file.resolveSibling(copy));
        } catch (NoSuchFileException renamed) {
          moved = true;
        } catch (DamagedData damaged) {
          damage = damaged;
        }
      }
      store.requirePresent();
      Directories.revalidate(store.root().resolve(Datastore.CHUNKS));
      List<String> listed =
          Directories.names(file.resolveSibling("")).stream()
              .filter(entry -> entry.startsWith(name))
              .toList();
      // An absence takes two listings, because one can miss an entry that is being renamed.
      if (!moved && listed.equals(copies)) {
        throw damage != null ? damage : StoredBackup.missing(store, file);
      }
      copies = listed;
    }
    throw new ExplainedIOException(
        Message.of(
            "datastore.busy", "'{path}' keeps being changed by another task: try again", file));
  }

  /**
   * Encodes a complete file's length in the microseconds of its modification time. Truncating or
   * overwriting the file destroys this stamp, which is never compared with a clock.
   */
  static void stamp(Path file, long bytes) {
    Directories.attempt(() ->
        Files.setLastModifiedTime(
            file,
            FileTime.from(
                Instant.ofEpochSecond(Instant.now().getEpochSecond(), stampNanos(bytes)))));
  }

  private static long stampNanos(long bytes) {
    return (bytes % STAMP_MODULUS + 1) * 1000;
  }

  /**
   * Whether the chunk is complete and under its own name. Only one without a stamp is read.
   *
   * @param remote whether other hosts may change the file system
   */
  boolean isInPlace(ContentDigest digest, BlobCodec codec, boolean remote) throws IOException {
    Path file = store.chunkFile(digest);
    Path directory = file.resolveSibling("");
    try {
      if (remote) {
        if (!Directories.isDirectory(directory)) {
          return false;
        }
        Directories.revalidate(directory);
      }
      BasicFileAttributes found =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!found.isRegularFile()) {
        return false;
      }
      if (found.lastModifiedTime().toInstant().getNano() != stampNanos(found.size())) {
        stamp(file, codec.load(file).remaining());
      } else if (remote) {
        Directories.revalidate(file);
      }
      return true;
    } catch (NoSuchFileException | DamagedData unusable) {
      return false;
    }
  }

  /**
   * The file stays, so that a wrong verdict, as from faulty memory, destroys nothing. False if
   * there was no room for the marker.
   */
  boolean markDamaged(ContentDigest digest) throws IOException {
    boolean marked =
        FreeSpace.withReserve(
            store.root(),
            () -> {
              Directories.ensure(store.root().resolve(DAMAGED));
              Directories.mark(marker(digest));
            });
    Path file = store.chunkFile(digest);
    if (!marked
        && Directories.attributes(file).filter(BasicFileAttributes::isRegularFile).isPresent()) {
      Files.setLastModifiedTime(
          file, FileTime.from(Instant.ofEpochSecond(Instant.now().getEpochSecond()))); // no stamp
    }
    return marked;
  }

  /** Notes that the other backups with this damaged chunk have yet to be marked. */
  void markPending(ContentDigest digest) throws IOException {
    Directories.mark(pendingMarker(digest));
  }

  void clearPending(ContentDigest digest) throws IOException {
    Files.deleteIfExists(pendingMarker(digest));
  }

  boolean isPending(ContentDigest digest) throws IOException {
    return Directories.exists(pendingMarker(digest));
  }

  private Path pendingMarker(ContentDigest digest) {
    return marker(digest).resolveSibling(digest + ".pending");
  }

  boolean isMarked(ContentDigest digest) throws IOException {
    return Directories.exists(marker(digest));
  }

  /** An intact copy in the trash is not enough, because writers would reuse the other. */
  void clearIfIntact(ContentDigest digest, BlobCodec codec) {
    Path file = store.chunkFile(digest);
    Directories.attempt(() -> {
      checked(file, digest, codec, codec.read(file, BlobCodec.MAX_BYTES));
      clearDamaged(digest);
    });
  }

  void clearDamaged(ContentDigest digest) throws IOException {
    clearPending(digest);
    Files.deleteIfExists(marker(digest));
  }

  /** The chunks that are marked as damaged; the caller's own set, for any thread. */
  Set<ContentDigest> damaged() throws IOException {
    Set<ContentDigest> marked = ConcurrentHashMap.newKeySet();
    Directories.revalidateName(store.root().resolve(DAMAGED));
    Directories.names(store.root().resolve(DAMAGED))
        .forEach(name -> ContentDigest.parse(name).ifPresent(marked::add));
    return marked;
  }

  private Path marker(ContentDigest digest) {
    return store.root().resolve(DAMAGED + "/" + digest);
  }
}
