package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Digest;
import org.quorate.datastore.format.Index;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** A finished backup. Whatever is read from it has been checked; it holds nothing open. */
public final class StoredBackup {
  private final Datastore store;
  private final BackupId id;
  private final Manifest manifest;

  private StoredBackup(Datastore store, BackupId id, Manifest manifest) {
    this.store = store;
    this.id = id;
    this.manifest = manifest;
  }

  static StoredBackup read(Datastore store, BackupId id) throws IOException {
    Path file = store.directory(id).resolve(Manifest.FILE);
    byte[] json;
    try (BlobCodec plain = new BlobCodec(Optional.empty())) {
      json = bytes(plain.read(file, Manifest.MAX_BYTES));
    } catch (NoSuchFileException none) {
      throw missing(store, file);
    }
    try {
      return new StoredBackup(
          store,
          id,
          Manifest.parse(json)
              .filter(own -> own.backup().equals(id.toString()))
              .orElseThrow(DamagedData::checksum));
    } catch (DamagedData damaged) {
      throw damaged.in(file);
    }
  }

  public Datastore store() {
    return store;
  }

  public BackupId id() {
    return id;
  }

  /** Its signature is checked only by {@link #requireKey}. */
  public Manifest manifest() {
    return manifest;
  }

  public Optional<Manifest.Entry> file(String name) {
    return manifest.files().stream().filter(file -> file.filename().equals(name)).findFirst();
  }

  /**
   * Whether new backups of this datastore name their chunks as this one does, and can reuse them.
   */
  public boolean hasCurrentKey() {
    return manifest.fingerprint().equals(store.key().map(DatastoreKey::fingerprint).orElse(""));
  }

  /**
   * The key for its content, after the manifest was authenticated; empty if it is not encrypted.
   */
  public Optional<DatastoreKey> requireKey() throws IOException {
    if (!manifest.encrypted()) {
      return Optional.empty();
    }
    if (!hasCurrentKey()) {
      throw new InvalidInput(
          Message.of(
              "datastore.wrong-key",
              "backup '{backup}' is encrypted with key {fingerprint}, which its storage does not have: import that key",
              id,
              Quoted.of(manifest.fingerprint())));
    }
    if (!manifest.signedBy(store.key().orElseThrow())) {
      throw DamagedData.checksum().in(path(Manifest.FILE));
    }
    return store.key();
  }

  public byte[] blob(String name) throws IOException {
    Manifest.Entry entry = entry(name);
    try (BlobCodec codec = new BlobCodec(requireKey())) {
      ByteBuffer content =
          codec.read(path(name), (int) Math.min(entry.size(), BlobCodec.MAX_BYTES));
      require(entry, content.remaining(), codec.digest(content));
      return bytes(content);
    } catch (NoSuchFileException none) {
      throw missing(store, path(name));
    }
  }

  /** Needs no key. */
  public Index index(String name) throws IOException {
    Manifest.Entry entry = entry(name);
    try {
      Index index = Index.read(path(name));
      require(entry, index.bytes(), index.checksum());
      return index;
    } catch (NoSuchFileException none) {
      throw missing(store, path(name));
    }
  }

  /** Opens the content of one of its indexes; each thread needs its own reader. */
  public IndexReader reader(Index index) throws IOException {
    return new IndexReader(store, index, new BlobCodec(requireKey()));
  }

  private Manifest.Entry entry(String name) throws DamagedData {
    return file(name).orElseThrow(() -> DamagedData.missing(path(name)));
  }

  private void require(Manifest.Entry entry, long bytes, Digest checksum) throws DamagedData {
    if (entry.size() != bytes || !entry.csum().equals(checksum.toString())) {
      throw DamagedData.checksum().in(path(entry.filename()));
    }
  }

  private Path path(String name) {
    return store.directory(id).resolve(name);
  }

  /** A datastore that has vanished is not damaged. */
  static DamagedData missing(Datastore store, Path file) throws IOException {
    store.requirePresent();
    return DamagedData.missing(file);
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
