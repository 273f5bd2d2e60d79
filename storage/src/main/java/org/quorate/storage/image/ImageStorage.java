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

  /** For {@link #image} alone. A storage that has qcow2 volumes must check their headers here. */
  default Image withBackingFiles(VolumeId volume) throws IOException {
    return new Image(address(volume), DiskFormat.RAW);
  }
}
