package org.quorate.storage.image;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;

/** The checks of images that users put on a storage: when they arrive, and again at each use. */
public final class ImportVolumes {
  private ImportVolumes() {}

  /**
   * Checks a file that was uploaded, downloaded or copied, before it gets its name.
   *
   * @throws InvalidInput if it is an image, or an OVA with an image, that refers to another file
   */
  public static void requireSelfContained(VolumeId id, Path file) throws IOException {
    if (id.content() != Content.IMPORT && id.content() != Content.ISO) {
      return;
    }
    try (FileRange content = FileRange.open(file, id.toString())) {
      requireSelfContained(content);
      if (id.name().endsWith(".ova")) {
        for (FileRange member : new OvaArchive(content).members()) {
          requireSelfContained(member);
        }
      }
    }
  }

  /** A VMDK text descriptor has no magic number, so a .vmdk needs a header that is known. */
  private static void requireSelfContained(FileRange content) throws IOException {
    if (content.label().toLowerCase(Locale.ROOT).endsWith(".vmdk")) {
      var checked = ForeignImage.of(content, content.label());
    } else {
      ForeignImage.requireNoReference(content);
    }
  }

  /**
   * Opens the file of an import volume.
   *
   * @param path where {@link DirectoryLayout} puts it
   * @throws InvalidInput if it is missing, or a link that leads out of its directory
   */
  public static FileRange open(VolumeId id, Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new InvalidInput(Message.of("image.missing", "volume '{volume}' does not exist", id));
    }
    if (!path.toRealPath().startsWith(path.resolveSibling("").toRealPath())) {
      throw new InvalidInput(
          Message.of(
              "image.link-outside",
              "'{volume}' is a symbolic link that points outside the import directory: copy the file into that directory",
              id));
    }
    return FileRange.open(path, id.toString());
  }

  /**
   * The disk image that an import volume is, or names inside an OVA.
   *
   * @param file of the volume, or of its {@link VolumeId#archive}
   */
  public static ForeignImage image(VolumeId id, FileRange file) throws IOException {
    String name = id.name().substring(id.name().lastIndexOf('/') + 1);
    if (name.endsWith(".ova") || name.endsWith(".ovf")) {
      throw new InvalidInput(
          Message.of(
              "image.whole-vm",
              "'{volume}' is a whole VM, not a disk: use one of the disks that the API call 'import-metadata' lists",
              id));
    }
    return ForeignImage.of(
        id.archive().isPresent() ? new OvaArchive(file).member(name) : file, name);
  }
}
