package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.Digest;
import org.quorate.datastore.format.Index;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.io.Fsync;

/**
 * A backup that is being written. It becomes visible by one rename in {@link #commit}; closing it
 * before that aborts it. Several threads may store chunks, and must have finished before either.
 */
public final class BackupWriter implements AutoCloseable {
  private final Datastore store;
  private final UUID uuid = UUID.randomUUID();
  private final Path work;
  private final Path staged;
  private final List<Manifest.Entry> files = new ArrayList<>();
  private final Map<String, String> attributes = new TreeMap<>();

  /** The codecs that no thread is using. */
  private final Queue<BlobCodec> codecs = new ConcurrentLinkedQueue<>();

  /** The chunk directories that {@link #commit} has to flush. */
  private final Set<Path> unflushed = ConcurrentHashMap.newKeySet();

  private final Map<Integer, Digest> zerosByLength = new ConcurrentHashMap<>();
  private final AtomicLong storedBytes = new AtomicLong();

  BackupWriter(Datastore store) throws IOException {
    this.store = store;
    work =
        Files.createDirectory(
            Directories.ensure(store.root().resolve(Datastore.RUNNING)).resolve(uuid.toString()));
    staged = Files.createDirectory(work.resolve("backup"));
  }

  /** The finished backup's {@link Manifest#uuid}. */
  public UUID uuid() {
    return uuid;
  }

  /** A new name for a temporary file, which is removed at the end. */
  public Path scratchFile() {
    return work.resolve(UUID.randomUUID() + ".tmp");
  }

  /**
   * Whether an earlier backup's chunk may be used without {@link #put}: it is neither missing nor
   * known to be damaged.
   */
  public boolean reuse(Digest digest) throws IOException {
    return Directories.attributes(store.chunkFile(digest))
        .filter(file -> file.size() > 0)
        .isPresent();
  }

  /** Stores the remaining bytes as a chunk, unless it exists. They are not consumed. */
  public Digest put(ByteBuffer data) throws IOException {
    BlobCodec codec = codec();
    try {
      Digest digest = codec.digest(data);
      Path file = store.chunkFile(digest);
      Path directory = file.resolveSibling("");
      if (!reuse(digest)) {
        ByteBuffer blob = codec.encode(data);
        Path temporary = scratchFile();
        Directories.write(temporary, List.of(blob));
        Directories.ensure(directory);
        Directories.rename(temporary, file);
        storedBytes.addAndGet(blob.remaining());
      }
      unflushed.add(directory); // another unfinished backup may have written it
      return digest;
    } finally {
      codecs.add(codec);
    }
  }

  public Digest putZeros(int length) throws IOException {
    Digest digest = zerosByLength.get(length);
    if (digest == null) {
      digest = put(ByteBuffer.allocate(length));
      zerosByLength.put(length, digest);
    }
    return digest;
  }

  private BlobCodec codec() {
    return Objects.requireNonNullElseGet(codecs.poll(), () -> new BlobCodec(store.key()));
  }

  /** The size of the chunks that this backup has added. */
  public long storedBytes() {
    return storedBytes.get();
  }

  /** Adds a small file, whose name ends with {@code .blob}. */
  public void addBlob(String name, byte[] content) throws IOException {
    BlobCodec codec = codec();
    try {
      ByteBuffer data = ByteBuffer.wrap(content);
      add(
          new Manifest.Entry(name, content.length, codec.digest(data).toString()),
          List.of(codec.encode(data)));
    } finally {
      codecs.add(codec);
    }
  }

  /** Adds an index, each of whose chunks has passed {@link #put} or {@link #reuse}. */
  public void addIndex(String name, Index index) throws IOException {
    add(
        new Manifest.Entry(name, index.bytes(), index.checksum().toString()),
        index.encode(UUID.randomUUID(), Instant.now()));
  }

  private void add(Manifest.Entry entry, List<ByteBuffer> parts) throws IOException {
    Directories.write(staged.resolve(entry.filename()), parts);
    files.add(entry);
  }

  /** Sets one of the {@link Manifest#attributes}. */
  public void attribute(String name, String value) {
    attributes.put(name, value);
  }

  /** Makes the backup durable and visible, under this name or the next free second. */
  public BackupId commit(BackupId wanted) throws IOException {
    for (Path directory : unflushed) {
      Fsync.sync(directory);
    }
    Fsync.sync(store.root().resolve(Datastore.CHUNKS));
    Path type = Directories.ensure(store.root().resolve(wanted.type()));
    Path group = Directories.ensure(type.resolve(wanted.id()));
    BackupId id = wanted;
    while (store.contains(id)) {
      id = new BackupId(id.type(), id.id(), id.time().plusSeconds(1));
    }
    Manifest manifest =
        new Manifest(Manifest.FORMAT, id.toString(), uuid.toString(), files, attributes, "", "");
    try (BlobCodec plain = new BlobCodec(Optional.empty())) {
      byte[] json = store.key().map(manifest::signed).orElse(manifest).encode();
      Directories.write(
          staged.resolve(Manifest.FILE), List.of(plain.encode(ByteBuffer.wrap(json))));
    }
    Fsync.sync(staged);
    Directories.rename(staged, store.directory(id));
    for (Path directory : List.of(group, type, store.root())) {
      Fsync.sync(directory);
    }
    return id;
  }

  @Override
  public void close() throws IOException {
    codecs.forEach(BlobCodec::close);
    codecs.clear();
    Directories.removeTree(work);
  }
}
