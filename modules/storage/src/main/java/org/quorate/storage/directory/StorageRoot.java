package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.quorate.storage.StorageDefinition;

/** The directory of a storage of files. */
final class StorageRoot {
  private StorageRoot() {}

  /**
   * Returns when it is there; one that only this node has is made.
   *
   * @throws IOException when the nodes share it and it is not there: it would fill this node's disk
   */
  static void require(StorageDefinition definition) throws IOException {
    Path root = definition.directory().normalize();
    if (Files.isDirectory(root)) {
      return;
    }
    if (definition.shared()) {
      throw new IOException(
          "storage '"
              + definition.id()
              + "': directory '"
              + root
              + "' does not exist on this node: mount it first");
    }
    Files.createDirectories(root);
  }
}
