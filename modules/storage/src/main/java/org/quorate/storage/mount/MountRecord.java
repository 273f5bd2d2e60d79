package org.quorate.storage.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * The mount points on which this node has seen its directories, with {@code USER MOUNT-POINT} on
 * each line. The file is read at every call, because an administrator may delete a line.
 */
final class MountRecord {
  /**
   * @param user a storage's ID, or {@link ExpectedMounts#VZDUMP}
   */
  record Entry(String user, String point) {}

  private final Path file;

  /** What a full disk has kept from the file; the next {@link #add} writes it. */
  private final Set<Entry> unsaved = ConcurrentHashMap.newKeySet();

  MountRecord(Path file) {
    this.file = file;
  }

  Path file() {
    return file;
  }

  Set<Entry> entries() throws IOException {
    Set<Entry> entries = new HashSet<>(unsaved);
    try {
      new String(ReadLimit.DEFAULT.readBytes(file), UTF_8)
          .lines()
          .map(line -> line.split(" ", 2))
          .filter(fields -> fields.length == 2)
          .forEach(fields -> entries.add(new Entry(fields[0], fields[1])));
    } catch (NoSuchFileException none) {
      // Every directory has been on the root file system.
    }
    return entries;
  }

  /** Never fails: a storage must work while the system disk is full. */
  void add(Set<Entry> known, Set<Entry> seen) {
    if (unsaved.isEmpty() && known.containsAll(seen)) {
      return;
    }
    synchronized (this) {
      unsaved.addAll(seen);
      try {
        write(entries());
      } catch (IOException full) {
        // The entries apply from memory.
      }
    }
  }

  synchronized void remove(Predicate<Entry> obsolete) throws IOException {
    Set<Entry> entries = entries();
    if (entries.removeIf(obsolete)) {
      write(entries);
    }
  }

  private void write(Set<Entry> entries) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    DurableFile.write(
        file,
        entries.stream()
            .map(entry -> entry.user() + " " + entry.point() + "\n")
            .sorted()
            .collect(Collectors.joining())
            .getBytes(UTF_8));
    unsaved.clear();
  }
}
