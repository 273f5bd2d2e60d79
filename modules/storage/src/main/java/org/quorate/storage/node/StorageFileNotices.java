package org.quorate.storage.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.StorageTrait;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.directory.DirectoryFiles;

/** The notices about the files on the storages that this node has a directory of. */
public final class StorageFileNotices {
  /** A directory of unusable names must not fill the node's report. */
  private static final int MAX_PER_STORAGE = 20;

  private StorageFileNotices() {}

  /** Mounts nothing, but blocks while a mounted storage hangs. */
  public static List<FileNotice> read(StorageConfig config, NodeName node) {
    List<FileNotice> notices = new ArrayList<>();
    for (StorageDefinition storage : config.storages()) {
      if (storage.isDirectory()
          && !storage.has(StorageTrait.DEDUPLICATED)
          && storage.refusal(node).isEmpty()) {
        try {
          new DirectoryFiles(storage, node, _ -> {})
              .notices().stream().limit(MAX_PER_STORAGE).forEach(notices::add);
        } catch (IOException | UncheckedIOException offline) {
          // The storage's status reports that.
        }
      }
    }
    return notices;
  }
}
