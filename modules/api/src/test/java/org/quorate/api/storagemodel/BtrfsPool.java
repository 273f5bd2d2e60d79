package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A btrfs storage on a loop device, where each raw image has a subvolume. Needs root. */
final class BtrfsPool extends DirectoryPool {
  private static final String IMAGE = "disk.raw";

  BtrfsPool(Path directory) throws IOException {
    super(directory, Optional.empty());
    try (LoopDevice device = LoopDevice.create(2048)) { // the mount keeps it
      Host.run("mkfs.btrfs", "-q", device.path());
      Host.run("mount", "-t", "btrfs", device.path(), directory);
    }
  }

  @Override
  public String definition() {
    return "btrfs: %s\n\tpath " + directory() + "\n";
  }

  @Override
  Path file(String name) {
    Path image = super.file(name.replaceFirst("\\.raw$", "/" + IMAGE));
    return Files.exists(image) ? image : super.file(name);
  }

  /** A snapshot counts as its volume, unless that is gone. */
  @Override
  String name(Path entry) {
    Path volume = Path.of(entry.toString().replaceFirst("@[^/]*$", ""));
    return Files.exists(volume.resolve(IMAGE)) ? super.name(volume) + ".raw" : super.name(entry);
  }

  @Override
  public void close() throws IOException {
    Host.run("umount", "--lazy", directory());
  }
}
