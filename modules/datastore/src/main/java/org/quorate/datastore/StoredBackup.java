package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.datastore.format.BlobCodec;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** A finished backup. Whatever is read from it has been checked; it holds nothing open. */
public final class StoredBackup {
  /** The annotation of a backup that may lack a write which change tracking has missed. */
  public static final String SUSPECT = "suspect";

  /** The annotation with the owner of a backup whose manifest names none. */
  public static final String OWNER = "owner";

  private final Datastore store;
  private final BackupId id;
  private final Manifest manifest;

  private StoredBackup(Datastore store, BackupId id, Manifest manifest) {
    this.store = store;
    this.id = id;
    this.manifest = manifest;
  }

  static StoredBackup read(Datastore store, BackupId id) throws IOException {
    if (!store.isForeign()) {
      return readOwn(store, id);
    }
    try {
      return readOwn(store, id); // a copy of Quorate's datastore may lack the identity file
    } catch (DamagedData foreign) {
      return new StoredBackup(store, id, ForeignManifest.derive(store, id));
    }
  }

  private static StoredBackup readOwn(Datastore store, BackupId id) throws IOException {
    Path file = store.directory(id).resolve(Manifest.FILE);
    byte[] json;
    try (BlobCodec plain = new BlobCodec(Optional.empty())) {
      json = bytes(plain.read(file, Manifest.MAX_BYTES));
    } catch (NoSuchFileException none) {
      throw missing(store, file);
    }
    Optional<Manifest> own;
    try {
      own = Manifest.parse(json);
    } catch (DamagedData damaged) {
      throw damaged.in(file);
    }
    if (own.isEmpty() || !belongs(own.get(), store, id)) {
      throw DamagedData.checksum().in(file);
    }
    return new StoredBackup(store, id, own.get());
  }

  private static boolean belongs(Manifest manifest, Datastore store, BackupId id)
      throws IOException {
    return manifest.backup().equals(id.toString())
        || (id.mayNameCopyOf(manifest) && store.annotation(id, Sync.ORIGIN).isPresent());
  }

  /** Its name in another datastore, unless that has no copy of it with an intact manifest. */
  public Optional<BackupId> nameIn(Datastore other) throws IOException {
    if (isAt(other, id)) {
      return Optional.of(id);
    }
    for (String time : Directories.names(other.directory(id).resolveSibling(""))) {
      Optional<BackupId> name = BackupId.parse(id.group() + "/" + time);
      if (name.isPresent() && name.get().mayNameCopyOf(manifest) && isAt(other, name.get())) {
        return name;
      }
    }
    return Optional.empty();
  }

  private boolean isAt(Datastore other, BackupId name) throws IOException {
    try {
      return other.contains(name) && read(other, name).manifest().equals(manifest);
    } catch (DamagedData damagedOrRemoved) {
      return false;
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
    return manifest.hasKey(store.key());
  }

  /**
   * The key for its content, after the manifest was authenticated; empty if it is not encrypted.
   */
  public Optional<DatastoreKey> requireKey() throws IOException {
    if (manifest.fingerprint().equals(ForeignManifest.UNKNOWN_KEY)) {
      throw new InvalidInput(
          Message.of(
              "datastore.foreign-encrypted",
              "backup '{backup}' was encrypted for Proxmox Backup Server, which is not supported: restore it with proxmox-backup-client",
              id));
    }
    if (!manifest.encrypted()) {
      if (store.key().isPresent()) {
        throw new InvalidInput(
            Message.of(
                "datastore.unauthenticated",
                "backup '{backup}' is not encrypted although its storage has a key, so anyone with access to the directory could have written it: if you trust it, remove the key for the restore with 'pvesm set STORAGE --delete encryption-key'",
                id));
      }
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
  public ChunkIndex index(String name) throws IOException {
    Manifest.Entry entry = entry(name);
    try {
      ChunkIndex index = ChunkIndex.read(path(name));
      require(entry, index.bytes(), index.checksum());
      return index;
    } catch (NoSuchFileException none) {
      throw missing(store, path(name));
    }
  }

  List<String> indexNames() {
    return manifest.files().stream()
        .map(Manifest.Entry::filename)
        .filter(ChunkIndex::isIndexName)
        .toList();
  }

  /** A small file as it is stored, checked as far as the key allows. */
  ByteBuffer encodedBlob(String name, BlobCodec codec) throws IOException {
    if (hasCurrentKey()) {
      blob(name);
    }
    try {
      return codec.load(path(name));
    } catch (NoSuchFileException none) {
      throw missing(store, path(name));
    }
  }

  /**
   * Opens the content of one of its indexes; each thread needs its own reader. A damaged chunk that
   * it finds is recorded in the datastore.
   */
  public IndexReader reader(ChunkIndex index) throws IOException {
    return new IndexReader(
        store,
        index,
        new BlobCodec(requireKey()),
        (chunk, damage) -> Verification.recordDamage(store, id, chunk, damage),
        StallGuard.NONE);
  }

  private Manifest.Entry entry(String name) throws DamagedData {
    return file(name).orElseThrow(() -> DamagedData.missing(path(name)));
  }

  private void require(Manifest.Entry entry, long bytes, ContentDigest checksum)
      throws DamagedData {
    if (entry.size() != bytes || !entry.csum().equals(checksum.toString())) {
      throw DamagedData.checksum().in(path(entry.filename()));
    }
  }

  Path path(String name) {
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
