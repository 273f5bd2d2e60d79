package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.quorate.model.Message;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;

/** The root directory of a file-based storage. */
final class StorageRoot {
  private StorageRoot() {}

  /**
   * Ensures that the directory exists; it is created for a local storage.
   *
   * @throws IOException when a shared storage's directory is missing, since writes would fill this
   *     node's disk
   */
  static void require(StorageDefinition definition) throws IOException {
    Path root = definition.directory().normalize();
    if (Files.isDirectory(root)) {
      return;
    }
    if (definition.shared()) {
      throw new StorageUnavailable(
          definition.id(),
          Message.of(
              "storage.mount-first",
              "directory '{directory}' does not exist on this node: mount it first",
              root));
    }
    Files.createDirectories(root);
  }
}
