package org.quorate.storage.config;

import java.io.IOException;
import java.util.List;
import org.quorate.model.config.FileNotice;
import org.quorate.model.tree.Tree;
import org.quorate.storage.StorageConfig;

/** The notices about storage.cfg. */
public final class StorageNotices {
  private StorageNotices() {}

  /** The skipped lines and sections; empty if the file does not exist. */
  public static List<FileNotice> read(Tree tree) throws IOException {
    return tree.file(StorageConfig.PATH)
        .map(file -> StorageConfig.parse(file).notices())
        .orElse(List.of());
  }
}
