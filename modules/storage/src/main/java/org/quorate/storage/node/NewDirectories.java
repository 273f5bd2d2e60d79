package org.quorate.storage.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.StorageDefinition;

/**
 * Creates the directory of a local storage that this node has never had. Any other missing
 * directory is left missing: it may be on a disk that is not mounted.
 */
public final class NewDirectories {
  private final Storages storages;
  private final Path record;

  /** The directories that need not be looked at again by this process; added by any thread. */
  private final Set<String> settled = ConcurrentHashMap.newKeySet();

  /**
   * @param state the node's persistent state, normally {@code /var/lib/quorate}
   */
  public NewDirectories(Storages storages, Path state) {
    this.storages = storages;
    this.record = state.resolve("storage-directories");
  }

  /**
   * @throws IOException if it is new and cannot be created
   */
  void createIfNew(StorageDefinition storage) throws IOException {
    if (storage.shared()) {
      remember(storage);
    }
    if (!storage.isDirectory() || storage.shared() || settled.contains(entry(storage))) {
      return;
    }
    Path directory = storage.directory();
    if (storage.has(StorageTrait.DEDUPLICATED) || Files.notExists(directory)) {

      // Release 0.3.0 kept no record, but a guest's volumes show that it had the directory.
      if (!lines(record).contains(entry(storage)) && !storages.usage().isUsedHere(storage.id())) {
        storages.createBasePath(storage);
      }
    }
    remember(storage);
  }

  /** From now on, the storage is not new. */
  void remember(StorageDefinition storage) {
    // A vanished datastore must not become new by losing its option 'shared'.
    if (storage.isDirectory()
        && (!storage.shared() || storage.has(StorageTrait.DEDUPLICATED))
        && !settled.contains(entry(storage))) {
      try {
        add(entry(storage));
      } catch (IOException full) {
        // The storage works without the record, which the next query writes.
      }
    }
  }

  /** A new datastore may be in a directory that another type of storage has had. */
  private static String entry(StorageDefinition storage) {
    return storage.has(StorageTrait.DEDUPLICATED)
        ? "datastore " + storage.directory().normalize()
        : storage.directory().toString();
  }

  private synchronized void add(String entry) throws IOException {
    Set<String> known = new TreeSet<>(lines(record));
    if (known.add(entry)) {
      Files.createDirectories(record.resolveSibling(""));
      DurableFile.write(record, (String.join("\n", known) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    settled.add(entry);
  }

  private static List<String> lines(Path file) throws IOException {
    try {
      return new String(ReadLimit.DEFAULT.readBytes(file), StandardCharsets.UTF_8).lines().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }
}
