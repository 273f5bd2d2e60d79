package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.storage.DirectoryLayout;

/** What qcow2 files of a storage show of other files: only disks of the same storage. */
final class BackingFiles {
  /** To QEMU a colon ends the name of a protocol, {@code nbd:} or {@code json:}. */
  private static final Pattern FILE = Pattern.compile("[^:\\p{Cntrl}]+");

  /** More than clones of clones make; a chain that goes in a circle ends here. */
  private static final int MAX_CHAIN = 64;

  private final Path images;

  /**
   * @param images where the storage's disks are, normalized
   */
  BackingFiles(Path images) {
    this.images = images;
  }

  /**
   * The file behind a disk; it need not exist.
   *
   * @throws InvalidInput when it is none of the storage's disks
   */
  Optional<Path> behind(Path disk, QcowFile header) {
    if (header.external()) {
      throw new InvalidInput(
          "'"
              + disk
              + "' keeps its content in another file: make it whole with 'qemu-img convert'");
    }
    Optional<String> name = header.backing();
    if (name.isEmpty()) {
      return Optional.empty();
    }
    Path file =
        FILE.matcher(name.get()).matches()
            ? disk.resolveSibling(name.get()).normalize()
            : images.resolve("..");
    if (!file.startsWith(images) || file.getNameCount() != images.getNameCount() + 2) {
      throw new InvalidInput(
          "'"
              + disk
              + "' shows '"
              + Quoted.of(name.get())
              + "', which is no disk of its storage: make it whole with 'qemu-img convert'");
    }
    return Optional.of(file);
  }

  /** The base that a disk was cloned from, as a volume's name; empty when it shows none. */
  Optional<String> base(Path disk, QcowFile header) {
    try {
      List<Path> chain = header.backing().isPresent() ? snapshots(disk) : List.of();
      Path oldest = chain.isEmpty() ? disk : chain.getLast();
      return behind(oldest, chain.isEmpty() ? header : QcowFile.read(oldest))
          .flatMap(
              file ->
                  DirectoryLayout.imageName(
                      String.valueOf(images.relativize(file).getParent()),
                      String.valueOf(file.getFileName())))
          .filter(name -> name.contains("/base-"));
    } catch (IOException | InvalidInput unusable) {
      return Optional.empty(); // told when somebody wants to use it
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
      while (file.toString().endsWith(".qcow2") && chain.size() < MAX_CHAIN) {
        Optional<Path> next =
            behind(file, QcowFile.read(file))
                .filter(one -> one.resolveSibling("").equals(disk.resolveSibling("")))
                .filter(one -> !isVolume(one));
        if (next.isEmpty()) {
          break;
        }
        file = next.get();
        chain.add(file);
      }
    } catch (IOException | InvalidInput unreadable) {
      // Reported by require() when the disk is used.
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

  /**
   * Looks at all files behind a disk that exists.
   *
   * @throws InvalidInput when one is none of the storage's disks
   * @throws IOException when one is missing
   */
  void require(Path disk) throws IOException {
    Path file = disk;
    for (int depth = 0; file.toString().endsWith(".qcow2"); depth++) {
      Optional<Path> next = behind(file, QcowFile.read(file));
      if (next.isEmpty()) {
        return;
      }
      if (depth == MAX_CHAIN) {
        throw new InvalidInput("'" + disk + "' has more than " + MAX_CHAIN + " files behind it");
      }
      if (!Files.exists(next.get())) {
        throw new IOException(
            "'" + disk + "' cannot be read without '" + next.get() + "', which does not exist");
      }
      file = next.get();
    }
  }
}
