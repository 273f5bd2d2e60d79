package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.BackingChain;
import org.quorate.storage.image.Image;
import org.quorate.storage.image.QcowFile;

/**
 * The backing files allowed for a disk on a file-based storage: other disks of that storage. Only
 * root can create an overlay on another guest's disk, since guests cannot write a qcow2 volume's
 * header.
 */
final class BackingFiles {
  private final Path images;
  private final BackingChain chains = new BackingChain((file, backing) -> isAllowed(backing));

  /**
   * @param images the storage's disk directory, normalized
   */
  BackingFiles(Path images) {
    this.images = images;
  }

  private boolean isAllowed(Path backing) {
    return backing.startsWith(images) && backing.getNameCount() == images.getNameCount() + 2;
  }

  /** The volume name of the base that a disk was cloned from; empty if it has no backing file. */
  Optional<String> base(Path disk, QcowFile header) {
    try {
      List<Path> chain = header.backing().isPresent() ? snapshots(disk) : List.of();
      Path oldest = chain.isEmpty() ? disk : chain.getLast();
      return chains
          .next(oldest, chain.isEmpty() ? header : QcowFile.read(oldest))
          .flatMap(file ->
              DirectoryLayout.imageName(
                  String.valueOf(images.relativize(file).getParent()),
                  String.valueOf(file.getFileName())))
          .filter(name -> name.contains("/base-"));
    } catch (IOException | InvalidInput unusable) {
      return Optional.empty(); // reported when the disk is used
    }
  }

  /**
   * The snapshot files of a volume chain, the newest first: backing files beside the disk that are
   * no volumes themselves. The list ends at a file that cannot be read.
   */
  List<Path> snapshots(Path disk) {
    List<Path> chain = new ArrayList<>();
    Path file = disk;
    try {
      while (file.toString().endsWith(".qcow2") && chain.size() < BackingChain.MAX_LENGTH) {
        Optional<Path> next =
            chains
                .next(file, QcowFile.read(file))
                .filter(one -> one.resolveSibling("").equals(disk.resolveSibling("")))
                .filter(one -> !isVolume(one));
        if (next.isEmpty()) {
          break;
        }
        file = next.get();
        chain.add(file);
      }
    } catch (IOException | InvalidInput unreadable) {
      // Reported by image() when the disk is used.
    }
    return chain;
  }

  private static boolean isVolume(Path file) {
    return String.valueOf(file.getFileName()).matches("(vm|base)-.*");
  }

  /** Those of {@link #snapshots} that no other volume beside the disk reads. */
  List<Path> exclusiveSnapshots(Path disk) throws IOException {
    List<Path> chain = snapshots(disk);
    if (!chain.isEmpty()) {
      for (String name : DirectoryStorage.names(disk.resolveSibling(""))) {
        Path other = disk.resolveSibling(name);
        if (isVolume(other) && !other.equals(disk)) {
          chain.removeAll(snapshots(other));
        }
      }
    }
    return chain;
  }

  /** As {@link BackingChain#of}. */
  Image image(Path disk, DiskFormat format) throws IOException {
    return chains.of(disk, format);
  }
}
