package org.quorate.guest.backup;

import java.io.Closeable;
import java.io.Flushable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.quorate.guest.blocks.FleecingSpace;
import org.quorate.guest.config.Drive;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.volume.PointInTimeDisks;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.storage.Content;
import org.quorate.storage.Volume;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.node.Storages;

/** Where the backup of a running VM keeps its fleecing images and the copies of firmware state. */
sealed interface FleecingFiles {
  /** An empty file, whose flush fails if it has lost a write. */
  record Temporary(Path path, Flushable writes, Closeable removal) {}

  Temporary create(String key, Volume disk) throws IOException;

  /** Why the guest should not boot while these disks, by key, are copied. */
  Optional<String> bootObstacle(Map<String, Volume> disks) throws IOException;

  /** On the backup storage. */
  record BesideArchive(DirectoryFiles files, String name, Path partial) implements FleecingFiles {
    @Override
    public Temporary create(String key, Volume disk) throws IOException {
      PartialFile file = files.receive(Content.BACKUP, name);
      return new Temporary(file.path(), file::sync, file);
    }

    @Override
    public Optional<String> bootObstacle(Map<String, Volume> disks) throws IOException {
      long bytes = disks.values().stream().mapToLong(disk -> disk.size().bytes()).sum();
      return FleecingSpace.sufficesForBoot(Files.getFileStore(partial), bytes, bytes)
          ? Optional.empty()
          : Optional.of("the backup storage has too little free space for fleecing");
    }
  }

  /**
   * Where replication has them, so that the guest's QEMU never waits for a datastore.
   *
   * @param directory the option {@code tmpdir}, which takes the fleecing images instead
   */
  record BesideDisks(GuestSettings settings, Storages storages, Optional<String> directory)
      implements FleecingFiles {
    /** An unusable directory must not prevent the backup. */
    static BesideDisks of(
        GuestSettings settings, Storages storages, Optional<String> tmpdir, Progress progress) {
      Optional<String> usable =
          tmpdir.filter(path -> path.startsWith("/") && Files.isDirectory(Path.of(path)));
      if (tmpdir.isPresent() && usable.isEmpty()) {
        progress.warn(
            "option 'tmpdir' has no effect: '"
                + Quoted.of(tmpdir.get())
                + "' is not the absolute path of a directory");
      }
      return new BesideDisks(settings, storages, usable);
    }

    private Path path(String key, Volume disk) throws IOException {
      if (directory.isPresent() && !Drive.isFirmwareKey(key)) {
        return Path.of(directory.get()).resolve(".fleecing-" + UUID.randomUUID());
      }
      Path path = PointInTimeDisks.beside(settings, storages, disk.id());
      Files.createDirectories(path.resolveSibling(""));
      return path;
    }

    @Override
    public Temporary create(String key, Volume disk) throws IOException {
      Path path = path(key, disk);
      Files.deleteIfExists(path);
      FileChannel file =
          FileChannel.open(
              path,
              Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      return new Temporary(
          path,
          () -> file.force(true),
          () -> {
            try (file) {
              Files.deleteIfExists(path);
            }
          });
    }

    @Override
    public Optional<String> bootObstacle(Map<String, Volume> disks) throws IOException {
      Map<FileStore, Long> bytes = new HashMap<>();
      for (Map.Entry<String, Volume> disk : disks.entrySet()) {
        Path place = path(disk.getKey(), disk.getValue()).resolveSibling("");
        FileStore store = Files.getFileStore(place);
        if (!FleecingSpace.sufficesForBoot(
            store, 0, bytes.merge(store, disk.getValue().size().bytes(), Long::sum))) {
          return Optional.of(
              "'" + place + "' has too little free space for fleecing (see --tmpdir)");
        }
      }
      return Optional.empty();
    }
  }
}
