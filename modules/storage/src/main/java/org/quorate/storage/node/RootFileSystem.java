package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.storage.StorageDefinition;

/** Finds storages whose path is on this node's root file system, where a mount was expected. */
public final class RootFileSystem {
  private RootFileSystem() {}

  /** For a storage that was just added, enabled or declared shared. */
  public static Optional<Message> warning(Storages storages, StorageDefinition storage)
      throws IOException {
    if (!storage.isDirectory()
        || storage.isNetworkFileSystem()
        || !storages.datastores().isUsableHere(storage)) {
      return Optional.empty();
    }
    Optional<Path> point = unusedMountPoint(storages, storage);
    if (point.isPresent()) {
      return Optional.of(
          Message.of(
              "storage.parent-missing",
              "storage '{storage}' is on the root file system, because nothing is mounted at '{path}'. A later mount there hides its content: add storage '{parent}' before you use it, or use another directory",
              storage.id(),
              point.get(),
              point.get().getFileName()));
    }
    return storage.shared() && contains(storages, storage.directory())
        ? Optional.of(
            Message.of(
                "storage.shared-on-root",
                "storage '{storage}' is marked as shared, but '{path}' is on the root file system of this node, which other nodes cannot access: mount the shared file system and set 'is_mountpoint', or run 'pvesm set {storage} --shared 0'",
                storage.id(),
                storage.directory()))
        : Optional.empty();
  }

  /** {@code /mnt/pve/NAME}, if the storage is there, NAME is another, and nothing is mounted. */
  static Optional<Path> unusedMountPoint(Storages storages, StorageDefinition storage)
      throws IOException {
    Path directory = storage.directory().normalize();
    Path mounts = StorageDefinition.MOUNTS;
    if (!directory.startsWith(mounts) || directory.equals(mounts)) {
      return Optional.empty();
    }
    Path name = directory.getName(mounts.getNameCount());
    Path point = mounts.resolve(name);
    boolean local =
        name.toString().equals(storage.id().value())
            || storages.config().storages().stream()
                .filter(other -> !other.id().equals(storage.id()) && !other.isNetworkFileSystem())
                .anyMatch(
                    other -> other.isDirectory() && other.directory().normalize().equals(point));
    return !local && contains(storages, directory) ? Optional.of(point) : Optional.empty();
  }

  /** The directory need not exist. No other file system is accessed, except through a link. */
  private static boolean contains(Storages storages, Path directory) throws IOException {
    Path existing = directory.normalize();
    if (isBelowMount(storages, existing) || !storages.responds(existing)) {
      return false;
    }
    while (!Files.exists(existing)) {
      existing = existing.resolve("..").normalize();
    }
    return !isBelowMount(storages, existing.toRealPath());
  }

  /** A mount at {@code /mnt/pve} or {@code /mnt} only holds mount points. */
  private static boolean isBelowMount(Storages storages, Path directory) throws IOException {
    for (Path path = directory; path != null; path = path.getParent()) {
      boolean holdsMountPoints =
          path.getNameCount() == 0
              || (StorageDefinition.MOUNTS.startsWith(path)
                  && directory.startsWith(StorageDefinition.MOUNTS));
      if (!holdsMountPoints && storages.isMounted(path)) {
        return true;
      }
    }
    return false;
  }
}
