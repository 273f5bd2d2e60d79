package org.quorate.datastore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.linux.process.Fsync;

/**
 * An empty file for each backup that was seen and has not been removed. It tells a removal from a
 * backup that was moved away, or that a file server hides. A lost entry only ends that protection
 * until the next scan.
 */
final class Inventory {
  static final String DIRECTORY = ".inventory";

  /** {@code TYPE_ID_SECONDS}, which every file server leaves as it is. */
  private static final Pattern ENTRY = Pattern.compile("([a-z]+)_(.+)_(-?\\d{1,12})");

  private final Datastore store;
  private final Path directory;

  Inventory(Datastore store) {
    this.store = store;
    directory = store.root().resolve(DIRECTORY);
  }

  static String name(BackupId id) {
    return id.type() + "_" + id.id() + "_" + id.time().getEpochSecond();
  }

  static Optional<BackupId> parse(String name) {
    Matcher parts = ENTRY.matcher(name);
    return parts.matches()
        ? BackupId.parse(
            parts.group(1)
                + "/"
                + parts.group(2)
                + "/"
                + Instant.ofEpochSecond(Long.parseLong(parts.group(3))))
        : Optional.empty();
  }

  /**
   * @param current as {@link Directories#currentNames}
   */
  Set<BackupId> entries(boolean current) throws IOException {
    Set<BackupId> all = new TreeSet<>();
    (current ? Directories.currentNames(directory) : Directories.names(directory))
        .forEach(name -> parse(name).ifPresent(all::add));
    return all;
  }

  /** The entry comes from the backup's directory, so none appears after the backup's removal. */
  void add(BackupId id) {
    Path temporary = store.directory(id).resolve("." + UUID.randomUUID() + ".tmp");
    Directories.attempt(() -> {
      Directories.ensure(directory);
      try {
        Directories.write(temporary, List.of());
        Directories.rename(temporary, directory.resolve(name(id)));
      } finally {
        Files.deleteIfExists(temporary);
      }
    });
  }

  void forget(Collection<BackupId> backups) throws IOException {
    for (BackupId id : backups) {
      Path entry = directory.resolve(name(id));
      if (Directories.isDirectory(directory)) {
        Directories.revalidate(directory);
        if (Files.deleteIfExists(entry)) {
          Directories.attempt(() -> Fsync.syncName(entry));
        }
      }
    }
  }

  /**
   * Those of the absent backups that no removal explains. The order of the checks matters: a
   * removal moves the directory, deletes the entry, and then deletes the directory.
   */
  Set<BackupId> missing(Set<BackupId> absent, boolean current) throws IOException {
    Set<BackupId> missing = new TreeSet<>();
    if (absent.isEmpty()) {
      return missing;
    }
    Set<BackupId> removing = new Removals(store).unfinished(current);
    for (BackupId id : entries(current)) {
      if (absent.contains(id) && !removing.contains(id) && !store.contains(id)) {
        missing.add(id);
      }
    }
    return missing;
  }
}
