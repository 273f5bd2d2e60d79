package org.quorate.storage.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/** Detects whether a path still refers to the same, unchanged file. */
public record FileVersion(String key, long bytes, FileTime modified) {
  public static FileVersion of(Path file) throws IOException {
    BasicFileAttributes is = Files.readAttributes(file, BasicFileAttributes.class);
    return new FileVersion(String.valueOf(is.fileKey()), is.size(), is.lastModifiedTime());
  }
}
