package org.quorate.storage.image;

import java.io.IOException;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeId;

/** A storage whose volumes QEMU can open. */
public interface ImageStorage extends Storage {
  /**
   * How QEMU is to open the volume. Activate it first: the backing files are read from its header.
   *
   * @throws org.quorate.model.InvalidInput if it cannot be a drive, or refers to a file that it
   *     must not read
   */
  default Image image(VolumeId volume) throws IOException {
    volume.requireDrive();
    return withBackingFiles(volume);
  }

  /** Activates the volume and returns how QEMU is to open it. */
  default Image open(VolumeId volume) throws IOException {
    volume.requireDrive();
    activate(volume);
    return image(volume);
  }

  /**
   * The file name of a qcow2 volume for commands that read none of its data, and so work without
   * its backing files.
   */
  default String metadataFileName(VolumeId volume) throws IOException {
    return image(volume).topFileName();
  }

  /** For {@link #image} alone. A storage that has qcow2 volumes must check their headers here. */
  default Image withBackingFiles(VolumeId volume) throws IOException {
    return new Image(address(volume), DiskFormat.RAW);
  }
}
