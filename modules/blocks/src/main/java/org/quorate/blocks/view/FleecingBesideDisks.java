package org.quorate.blocks.view;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.quorate.blocks.DurableWrites;
import org.quorate.blocks.FleecingSpace;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.config.DriveKeys;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Keeps fleecing images beside the disks, so that the guest's QEMU waits for no other storage.
 *
 * @param fallback the directory for disks that are not files
 * @param directory a backup's option {@code tmpdir}, which takes the images of all drives instead
 */
public record FleecingBesideDisks(Path fallback, Storages storages, Optional<String> directory)
    implements FleecingFiles {
  private static final String SUFFIX = ".aside";

  public FleecingBesideDisks(Path fallback, Storages storages) {
    this(fallback, storages, Optional.empty());
  }

  /** An unusable directory must not prevent the backup. */
  public FleecingBesideDisks preferring(Optional<String> tmpdir, Progress progress) {
    Optional<String> usable =
        tmpdir.filter(path -> path.startsWith("/") && Files.isDirectory(Path.of(path)));
    if (tmpdir.isPresent() && usable.isEmpty()) {
      progress.warn(
          "option 'tmpdir' has no effect: '"
              + Quoted.of(tmpdir.get())
              + "' is not the absolute path of a directory");
    }
    return new FleecingBesideDisks(fallback, storages, usable);
  }

  /** Removes the image that a dead daemon has left of a disk. Hold the guest's lock. */
  public void removeLeftOver(VolumeId disk) throws IOException {
    Files.deleteIfExists(beside(disk));
  }

  private Path beside(VolumeId id) throws IOException {
    boolean local = storages.address(id).startsWith("/");
    Path path = local ? storages.path(id) : Path.of(id.own().name());
    String name = "." + path.getFileName() + SUFFIX;
    if (local && Files.isRegularFile(path)) {
      return path.resolveSibling(name);
    }
    // A device's directory is in memory, so it cannot hold the image.
    return fallback.resolve("." + id.storage() + name);
  }

  private Path path(String key, Volume disk) throws IOException {
    if (directory.isPresent() && !DriveKeys.FIRMWARE.matcher(key).matches()) {
      return Path.of(directory.get()).resolve(".fleecing-" + UUID.randomUUID());
    }
    Path path = beside(disk.id());
    Files.createDirectories(path.resolveSibling(""));
    return path;
  }

  @Override
  public Temporary create(String key, Volume disk) throws IOException {
    Path path = path(key, disk);
    Files.deleteIfExists(path);
    Files.createFile(
        path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    DurableWrites writes = DurableWrites.toNew(path.toString());
    return new Temporary(
        path,
        writes::confirmUnnamed,
        () -> {
          try (writes) {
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
        return Optional.of("'" + place + "' has too little free space for fleecing (see --tmpdir)");
      }
    }
    return Optional.empty();
  }
}
