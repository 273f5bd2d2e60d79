package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;
import org.quorate.storage.mount.Mounts;
import org.quorate.tree.Tree;

/**
 * Finds, mounts and initializes the directories of datastores. A directory has one storage, so that
 * a backup's path tells which key and permissions apply.
 */
record DatastoreDirectories(Storages storages, Mounts mounts, NodeName node) {

  static Path root(StorageDefinition storage) {
    return storage.directory().normalize();
  }

  static String namespace(StorageDefinition storage) {
    return storage.option("namespace").orElse("");
  }

  /** The parent of {@code vm/}. */
  static Path backups(StorageDefinition storage) {
    return Datastore.namespaceDirectory(root(storage), namespace(storage));
  }

  /** The datastores of this node, in the order of storage.cfg. */
  List<StorageDefinition> usable() throws IOException {
    return storages.config().storages().stream()
        .filter(one -> one.has(StorageTrait.DEDUPLICATED) && one.refusal(node).isEmpty())
        .toList();
  }

  /** The storages whose directory contains the datastore, outermost first. */
  List<StorageDefinition> parents(StorageDefinition storage) throws IOException {
    return storages.config().storages().stream()
        .filter(one ->
            one.isDirectory()
                && !one.has(StorageTrait.DEDUPLICATED)
                && root(storage).startsWith(root(one)))
        .sorted(Comparator.comparing(DatastoreDirectories::root))
        .toList();
  }

  /** Makes the directory available; the datastore in it may still be missing. */
  void activate(StorageDefinition storage) throws IOException {
    for (StorageDefinition earlier : usable()) {
      if (earlier.id().equals(storage.id())) {
        break;
      }
      if (backups(earlier).equals(backups(storage))) {
        throw duplicate(storage, earlier);
      }
    }
    for (StorageDefinition parent : parents(storage)) {
      Optional<Message> refusal = parent.refusal(node);
      if (refusal.isEmpty()) {
        mounts.require(parent);
      } else if (parent.isNetworkFileSystem() && !mounts.isMounted(parent.directory())) {
        throw new StorageUnavailable(storage.id(), refusal.get());
      }
    }
    mounts.require(storage);
  }

  private static StorageUnavailable duplicate(StorageDefinition storage, StorageDefinition other) {
    return new StorageUnavailable(
        storage.id(),
        Message.of(
            "datastore.duplicate",
            "storage '{other}' already uses the directory '{path}': use that storage, or remove it first",
            other.id(),
            root(storage)));
  }

  /** Creates an empty datastore, unless the directory has one; that is left unchanged. */
  void initialize(StorageDefinition storage) throws IOException {
    activate(storage);
    Path root = root(storage);
    if (root.startsWith(Tree.ETC_PVE)) {
      throw new InvalidInput(
          Message.of(
              "datastore.in-cluster-fs",
              "'{path}' is in the cluster file system, which cannot hold backups: use another directory",
              root));
    }
    if (Files.exists(root.resolve(".chunks"))) {
      requireNoAlias(storage);
      return;
    }
    if (!namespace(storage).isEmpty()) {
      return; // only an existing datastore has namespaces
    }
    Optional<Path> mountPoint = RootFileSystem.unusedMountPoint(storages, storage);
    if (mountPoint.isPresent()) {
      throw new StorageUnavailable(
          storage.id(),
          Message.of(
              "datastore.parent-missing",
              "nothing is mounted at '{path}', so the datastore would be on the root file system: add storage '{parent}' first, or use another directory",
              mountPoint.get(),
              mountPoint.get().getFileName()));
    }
    for (String type : BackupId.TYPES) {
      if (Files.exists(root.resolve(type))) {
        throw new StorageUnavailable(
            storage.id(),
            Message.of(
                "datastore.without-chunks",
                "'{path}' contains '{name}' but no '.chunks': use an empty directory, or the top directory of a complete datastore",
                root,
                type));
      }
    }
    if (storage.flag("create-base-path", true)) {
      Files.createDirectories(root);
    } else if (!Files.isDirectory(root)) {
      throw new StorageUnavailable(storage.id(), StorageUnavailable.noDirectory(root));
    }
    Datastore.create(root);
  }

  /** Symbolic links and bind mounts give a directory several paths. */
  private void requireNoAlias(StorageDefinition storage) throws IOException {
    for (StorageDefinition other : usable()) {
      if (other.id().equals(storage.id())) {
        return;
      }
      if (namespace(other).equals(namespace(storage))
          && storages.responds(root(other))
          && Files.exists(root(other))
          && Files.isSameFile(root(other), root(storage))) {
        throw duplicate(storage, other);
      }
    }
  }
}
