package org.quorate.datastore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Digest;
import org.quorate.datastore.format.Manifest;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.Fsync;
import org.quorate.model.io.ReadLimit;

/** A datastore's directory with the key for it. It holds nothing open, and caches nothing. */
public final class Datastore {
  static final String CHUNKS = ".chunks";

  /** Has a directory for each backup that is being written. */
  static final String RUNNING = ".running";

  /** Has the directories of backups whose removal is unfinished. */
  static final String REMOVED = ".removed";

  /** Only a datastore that Quorate created has this file, and no other is ever changed. */
  private static final String IDENTITY = ".quorate-datastore";

  private final Path root;
  private final Optional<DatastoreKey> key;

  private Datastore(Path root, Optional<DatastoreKey> key) {
    this.root = root;
    this.key = key;
  }

  /** Makes an existing directory a datastore, unless it is one. */
  public static void create(Path root) throws IOException {
    if (!Directories.exists(root.resolve(CHUNKS))) {
      replace(
          root.resolve(IDENTITY), (UUID.randomUUID() + "\n").getBytes(StandardCharsets.US_ASCII));
      Fsync.syncName(Directories.ensure(root.resolve(CHUNKS)));
    }
  }

  /** With a key, new backups are encrypted. */
  public static Datastore open(Path root, Optional<DatastoreKey> key) throws IOException {
    Datastore store = new Datastore(root, key);
    store.requirePresent();
    return store;
  }

  public void requirePresent() throws IOException {
    if (!Directories.exists(root.resolve(CHUNKS))) {
      throw new ExplainedIOException(
          Message.of(
              "datastore.absent",
              "there is no datastore in '{path}': check that its file system is mounted",
              root));
    }
  }

  public Path root() {
    return root;
  }

  public Optional<DatastoreKey> key() {
    return key;
  }

  /** Whether it belongs to Proxmox Backup Server, and can thus only be read. */
  public boolean isForeign() throws IOException {
    boolean foreign = !Directories.exists(root.resolve(IDENTITY));
    requirePresent();
    return foreign;
  }

  public void requireWritable() throws IOException {
    if (isForeign()) {
      throw new InvalidInput(
          Message.of(
              "datastore.foreign",
              "the datastore in '{path}' was not created by Quorate and is read-only: add a datastore on an empty directory",
              root));
    }
  }

  /** Random, and the same on all nodes that see this directory. */
  public String identity() throws IOException {
    requireWritable();
    return ReadLimit.kibibytes(1).readString(root.resolve(IDENTITY)).strip();
  }

  /** All finished backups, damaged ones included, in order. */
  public List<BackupId> list() throws IOException {
    List<BackupId> all = new ArrayList<>();
    for (String type : BackupId.TYPES) {
      for (String id : Directories.names(root.resolve(type))) {
        all.addAll(list(type, id));
      }
    }
    requirePresent();
    return all;
  }

  /** One group's backups, oldest first. */
  public List<BackupId> list(String type, String id) throws IOException {
    List<BackupId> group = new ArrayList<>();
    for (String time : Directories.names(root.resolve(type).resolve(id))) {
      Optional<BackupId> name = BackupId.parse(type + "/" + id + "/" + time);
      if (name.isPresent() && contains(name.get())) {
        group.add(name.get());
      }
    }
    requirePresent();
    return group;
  }

  /** Proxmox Backup Server writes a backup in place, and its manifest last. */
  public boolean contains(BackupId id) throws IOException {
    return Directories.exists(directory(id).resolve(Manifest.FILE))
        || (!isForeign() && Directories.exists(directory(id)));
  }

  public Path directory(BackupId id) {
    return root.resolve(id.toString());
  }

  /** Reads a backup's manifest, which needs no key. */
  public StoredBackup backup(BackupId id) throws IOException {
    if (!contains(id)) {
      throw new InvalidInput(
          Message.of("backup.volume-missing", "backup '{volume}' does not exist", id));
    }
    return StoredBackup.read(this, id);
  }

  /** Begins a backup. Do so before reading an earlier one whose chunks it will use. */
  public BackupWriter begin() throws IOException {
    requireWritable();
    return new BackupWriter(this);
  }

  /** Removes a backup at once or not at all. Its chunks remain until the garbage collection. */
  public void remove(BackupId id) throws IOException {
    requireWritable();
    Path removed = Directories.ensure(root.resolve(REMOVED)).resolve(UUID.randomUUID().toString());
    try {
      Directories.rename(directory(id), removed);
    } catch (NoSuchFileException gone) {
      requirePresent();
      return;
    }
    Fsync.syncName(directory(id));
    Directories.removeTree(removed);
  }

  /** Reads a small changeable file beside a backup, such as its notes. These are not encrypted. */
  public Optional<String> annotation(BackupId id, String name) throws IOException {
    try {
      return Optional.of(
          new String(
              ReadLimit.DEFAULT.readBytes(directory(id).resolve("." + name)),
              StandardCharsets.UTF_8));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /** Replaces or removes an {@link #annotation}. */
  public void annotate(BackupId id, String name, Optional<String> text) throws IOException {
    requireWritable();
    Path file = directory(id).resolve("." + name);
    if (text.isPresent()) {
      replace(file, text.get().getBytes(StandardCharsets.UTF_8));
    } else {
      Files.deleteIfExists(file);
    }
  }

  static void replace(Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling("." + UUID.randomUUID() + ".tmp");
    try {
      Directories.write(temporary, List.of(ByteBuffer.wrap(content)));
      Directories.rename(temporary, file);
    } finally {
      Files.deleteIfExists(temporary);
    }
    Fsync.syncName(file);
  }

  public Path chunkFile(Digest digest) {
    String name = digest.toString();
    return root.resolve(CHUNKS + "/" + name.substring(0, 4) + "/" + name);
  }
}
